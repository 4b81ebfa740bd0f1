// Follows one row: the form, the job and its summary.

import {h} from "./dom.js";
import {count, plural, time_of_day} from "./format.js";
import {job_status, start_job} from "./job.js";
import {navigate, replace_query} from "./router.js";
import {refusal} from "./session.js";
import {change_card} from "./trace_tree.js";
import {button, callout, card, empty, heading} from "./widgets.js";

const SUGGESTIONS_MAX = 20;
const CHANGES_MAX = 200;

export function open(page) {
  const {topic = "", key = ""} = page.query;
  page.title(key ? `Trace ${key}` : "Trace");
  if (refusal("records")) return () => [heading("Trace"), empty("Not allowed", refusal("records"))];
  const typed = {topic, key};
  const listing = page.load("topics");
  const limits = {last: limit(page.query.last), scan: limit(page.query.scan)};
  let job = null;
  let report = null;  // It stays on the screen while the trace runs again.

  function run(changes = {}) {
    replace_query(Object.assign(limits, changes));
    job?.cancel();
    job = start_job(page, "trace", {topic, key, ...limits}, {on_items: ([item]) => (report = item)});
  }

  function onsubmit(event) {
    event.preventDefault();
    typed.topic = typed.topic.trim();
    if (job && typed.topic === topic && typed.key === key) run();
    else navigate(["trace"], typed);
  }

  if (topic && key) run();
  return () => [
    heading("Trace"),
    form(typed, listing.data?.topics ?? [], onsubmit),
    h("div.stack.trace-job", job_status(job, "Cannot trace this key")),
    report && results(report, run),
    !job && card({}, empty("Follow one row",
      "Enter a topic and a key to see each change of that row, what the transforms made of it, " +
      "and which sinks have delivered it.")),
  ];
}

function limit(text) {
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

function form(typed, topics, onsubmit) {
  const field = (name, label, attributes) => h("label", h("span.muted.small", label),
    h("input.mono", {
      name,
      value: typed[name],
      required: true,
      autocomplete: "off",
      spellcheck: false,
      maxlength: 4096,
      oninput: (event) => (typed[name] = event.target.value),
      ...attributes,
    }));
  const suggested = topics
    .filter((topic) => topic.readable && !topic.internal && topic.name.includes(typed.topic))
    .slice(0, SUGGESTIONS_MAX);
  return h("form.trace-form", {onsubmit},
    field("topic", "Topic", {list: "trace-topics"}),
    field("key", "Key", {placeholder: "4711 or order_id=7,line=2"}),
    h("button.primary", {type: "submit"}, "Trace"),
    h("datalist", {id: "trace-topics"}, suggested.map(({name}) => h("option", {value: name}))));
}

function results({changes, found, searched, offsets, notes, now_ms}, run) {
  const has_more = found > changes.length;
  return [
    h("div.row.trace-summary",
      h("span.grow.muted", {role: "status"},
        has_more && `The newest ${count(changes.length)} of `,
        `${plural(found, "change")} in ${plural(searched, "record")}, as of ${time_of_day(now_ms)}`),
      has_more && changes.length < CHANGES_MAX &&
        button("Show more", () => run({last: CHANGES_MAX}), {kind: "small"}),
      // The topic may grow meanwhile.
      offsets && button("Search all records", () => run({scan: 2 * offsets}), {kind: "small"}),
      button("Refresh", () => run(), {kind: "small"})),
    changes.length === 0
      ? card({}, empty("No record with this key was found", notes.map((note) => h("p", note))))
      : notes.length > 0 && callout("info", "Note", notes.map((note) => h("p", note))),
    changes.map((change) => change_card(change, now_ms)).reverse(),
  ];
}
