// The dead letter topics, with their letters counted by reason. Counting reads every letter, so it
// runs only on request.

import {clip} from "./change.js";
import {h} from "./dom.js";
import {UNKNOWN, count} from "./format.js";
import {acl_note, number_column} from "./inventory.js";
import {job_status, start_job} from "./job.js";
import {refusal} from "./session.js";
import {data_table} from "./table.js";
import {badge, button, card, empty, heading, link} from "./widgets.js";

const REASONS_MAX = 5;
const STAGES = new Map([
  ["TASK_PUT", "not delivered"],
  ["TRANSFORMATION", "not transformed"],
  ["KEY_CONVERTER", "key not converted"],
  ["VALUE_CONVERTER", "value not converted"],
]);

function reason_line(topic, {records, connector, stage, exception, message}) {
  return h("div", {title: clip(`${stage} ${exception}`, 300)},
    `${count(records)} × ${STAGES.get(stage) ?? "rejected"}`,
    connector &&
      [" by ", link(["dead-letters", topic], clip(connector, 100), {component: connector})],
    message && h("div.muted.small", `Newest: ${clip(message, 200)}`));
}

function reason_list({topic, reasons}) {
  const largest = reasons.toSorted((a, b) => b.records - a.records).slice(0, REASONS_MAX);
  return [
    largest.map((reason) => reason_line(topic, reason)),
    reasons.length > REASONS_MAX &&
      h("div.muted", `and ${count(reasons.length - REASONS_MAX)} more`),
  ];
}

const waiting = ({records, replayed}) => (replayed == null ? null : records - replayed);

const COLUMNS = [
  {title: "Topic", value: (row) => row.topic, cell: (row) => link(["dead-letters", row.topic])},
  {title: "Reasons", cell: reason_list, is_minor: true},
  {
    title: "Newest (UTC)",
    value: (row) => row.reasons.map((reason) => reason.last).sort().at(-1),
    format: (time) => time?.slice(0, 19).replace("T", " ") ?? UNKNOWN,
    is_minor: true,
  },
  number_column("Letters", "records"),
  {
    title: "Not replayed",
    value: waiting,
    format: (letters) => (letters > 0 ? badge(count(letters), "warn") : count(letters)),
    is_number: true,
  },
];

export function open(page) {
  page.title("Dead letters");
  const denied = refusal("records");
  if (denied) {
    return () => [heading("Dead letters"), card({}, empty("You cannot read dead letters", denied))];
  }
  const list = data_table({
    noun: "topic",
    key: (row) => row.topic,
    columns: COLUMNS,
    empty: empty("No dead letters", "A component with the option ", h("code", "dlq"),
      " writes the records that it cannot process to that topic."),
  });
  let job;
  function refresh() {
    job?.cancel();
    job = start_job(page, "dead-letter-topics", {});
  }
  refresh();
  return () => [
    heading("Dead letters", {actions: button("Refresh", refresh)}),
    job_status(job),
    job.items.map(({topics}) => card({}, list(topics.toSorted((a, b) => waiting(b) - waiting(a))))),
    acl_note(),
  ];
}
