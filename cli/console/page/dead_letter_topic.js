// The letters of one dead letter topic, with their reasons and their replay.

import {path} from "./api.js";
import {clip} from "./change.js";
import {h} from "./dom.js";
import {UNKNOWN, count, plural} from "./format.js";
import {job_status, start_job} from "./job.js";
import {
  offset_form, position_cells, record_details, record_header, record_row, value_line,
} from "./record.js";
import {Replay} from "./replay.js";
import {href} from "./router.js";
import {refusal} from "./session.js";
import {badge, button, card, empty, heading, link, loaded} from "./widgets.js";

const LETTERS_PER_PARTITION = 100;
const LETTERS_FROM_OFFSET = 1000;
const SHOWN_STEP = 100;
const ERROR_LENGTH_MAX = 4000;

const reason = ({errors}) => errors["exception.message"] ?? "No header gives a reason.";

function error_facts(letter) {
  const {topic, partition, offset, stage, "connector.name": component} = letter.errors;
  const origin = offset >= 0 ? {partition, offset} : null;
  const kind = [stage, letter.errors["exception.class.name"]].filter(Boolean).join(", ");
  return [
    ["Reason", h("p.lines.bad", clip(reason(letter), ERROR_LENGTH_MAX))],
    component && ["Component", link(["components", component], clip(component, 300))],
    kind && ["Stage", clip(kind, 300)],
    topic && ["Original", link(["topics", topic],
      clip(origin ? `${topic} ${partition}@${offset}` : topic, 300), origin ?? {})],
  ];
}

function letter_row(page, entry, replay_button) {
  const letter = entry.record;
  const {partition, offset, replayed} = letter;
  entry.cells ??= [
    position_cells(letter),
    h("span", clip(letter.errors["connector.name"] ?? UNKNOWN, 100)),
    h("span",
      h("span.reason", {class: replayed ? "muted" : "bad"},
        replayed && badge("replayed", "good"), clip(reason(letter), 300)),
      value_line(letter)),
  ];
  const selection = {partition, offset, again: replayed === true};
  return h("div.letter", {key: `${partition}@${offset}`},
    record_row(entry, entry.cells, () => record_details(page, letter, {more: error_facts(letter)})),
    replay_button(replayed ? "Replay again" : "Replay", selection, "small"));
}

// The server applies `last` before a filter, so a component's letters are read from the start.
function range_of({component, partition, offset}) {
  if (!component && !offset) return {last: LETTERS_PER_PARTITION};
  return {partition, from: offset ?? 0, count: LETTERS_FROM_OFFSET};
}

function range_text(range) {
  if (range.last) return `The newest, up to ${range.last} per partition`;
  const partition = range.partition ? ` of partition ${range.partition}` : "";
  return `Up to ${count(range.count)}, from offset ${range.from}${partition}`;
}

function toolbar({topic, component, range}, letters) {
  const q = `SELECT _offset, _headers->>'__connect.errors.exception.message' AS reason, _value\n` +
    `FROM "${topic}"`;
  return h("div.toolbar",
    h("strong", plural(letters, "letter"), component && ` of ${component}`),
    !range.last && link(["dead-letters", topic], "Show the newest of all"),
    h("span.muted.actions", range_text(range)),
    offset_form(["dead-letters", topic], {component}),
    h("a.button", {href: href(["sql"], {q})}, "Search all with SQL"));
}

function letter_list(page) {
  const topic = page.params.name;
  const {component} = page.query;
  const filter = component ? `connector.name=${component}` : undefined;
  const range = range_of(page.query);
  const replay = new Replay(page, refresh);
  let job, entries;
  let shown_max = SHOWN_STEP;

  function refresh() {
    job?.cancel();
    job = start_job(page, "dead-letters", {topic, filter, ...range}, {on_done});
  }

  // A letter may keep its record's timestamp, so only offsets give the order.
  function on_done({items}) {
    const order = range.last ? -1 : 1;
    entries = items.toSorted((a, b) => a.partition - b.partition || order * (a.offset - b.offset))
      .map((record) => ({record}));
  }

  function replay_button(text, selection, kind) {
    const denied = refusal("change") ?? replay.refusal;
    return button(text, () => replay.run({topic, ...selection}), {kind, refusal: denied});
  }

  refresh();
  return {
    actions: () => [
      button("Refresh", refresh),
      replay_button(component ? "Replay all of this component" : "Replay all", {filter}, "primary"),
    ],
    describe: () => [
      replay.describe(),
      job_status(job),
      entries && card({class: "records"},
        toolbar({topic, component, range}, entries.length),
        entries.length ? record_header("Component", "Reason and value") : empty("No dead letters"),
        entries.slice(0, shown_max).map((entry) => letter_row(page, entry, replay_button)),
        job.truncated && h("div.toolbar.pager.warn", "The list stopped at its size limit."),
        entries.length > shown_max && h("div.toolbar.pager",
          h("span.muted.grow", `${count(shown_max)} of ${count(entries.length)}`),
          button("Show more", () => (shown_max += SHOWN_STEP), {kind: "small"}))),
    ],
  };
}

export function open(page) {
  const {name} = page.params;
  page.title(name);
  const rights = page.load(path`session?topic=${name}`);
  let list;
  return () => {
    const denied = rights.data?.denied.records ?? rights.data?.topics[name]?.read;
    if (rights.data && !denied) list ??= letter_list(page);
    return [
      heading(name, {parent: [["dead-letters"], "Dead letters"], actions: list?.actions()}),
      loaded(rights, () =>
        list?.describe() ?? card({}, empty("You cannot read these dead letters", denied))),
    ];
  };
}
