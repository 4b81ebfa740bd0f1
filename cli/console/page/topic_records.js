// The tab "Records" of a topic: the live list, or the record that the address names.

import {h} from "./dom.js";
import {plural} from "./format.js";
import {job_problems, job_status, start_job} from "./job.js";
import {
  key_line, offset_form, position_cells, record_details, record_header, record_row, value_line,
} from "./record.js";
import {replace_query} from "./router.js";
import {ENTRIES_MAX, Tail} from "./tail.js";
import {badge, button, card, empty, link} from "./widgets.js";

export function one_record(page) {
  const topic = page.params.name;
  const {partition = "0", offset} = page.query;
  if (!/^\d{1,9}@\d{1,18}$/.test(`${partition}@${offset}`)) {
    return () => card({}, empty("No such record", "Partition and offset must be whole numbers."));
  }
  let details = null;
  const on_items = ([record]) => (details = record_details(page, record));
  const job = start_job(page, "record", {topic, partition, offset}, {on_items});
  const actions = link(["topics", topic], "Show the newest records");
  return () => card({title: `Record ${partition}@${offset}`, actions},
    job_status(job),
    details ?? (job.state === "done" && empty("No record has this offset",
      "It was deleted, compacted or aborted, is a transaction marker, or is not written yet.")));
}

function live_row(page, entry) {
  const {record, change} = entry;
  entry.cells ??= [
    position_cells(record), h("span", key_line(record)), h("span", value_line(record, change)),
  ];
  return record_row(entry, entry.cells, () => record_details(page, record, {change}));
}

function tail_state({job, is_paused}, is_held) {
  if (is_paused) return [badge("Paused")];
  if (is_held) return [badge("Paused"), "A record is open or has the focus."];
  if (!job?.is_running) return [badge("Retrying", "warn")];
  if (job.waiting) return [badge("Waiting", "warn")];
  if (!job.skipped) return [badge("Live", "good"), `Up to ${ENTRIES_MAX} records, newest first`];
  return [badge("Live sample", "warn"), `${plural(job.skipped, "offset")} skipped to keep up`];
}

// `topic` is the poll of the topic's route, and has data.
export function live_records(page, topic) {
  const {name} = page.params;
  const choose = (text) =>
    topic.data.partitions.find((each) => String(each.partition) === text)?.partition;
  let partition = choose(page.query.partition);
  let shown = [];
  const tail = new Tail(page, () => ({topic: name, partition, partitions: topic.data.partitions}));

  function onchange(event) {
    partition = choose(event.target.value);
    replace_query({partition});
    shown = tail.entries = [];
    set_paused(false);
  }

  function set_paused(is_paused) {
    if (!is_paused) shown.forEach((entry) => (entry.details = null));
    tail.is_paused = is_paused;
    tail.restart();
  }

  function placeholder() {
    if (!tail.job.progress) return h("div.empty", "Loading…");
    return empty("No records yet", "Committed records appear here as they arrive.");
  }

  return () => {
    // The list must not move under a reader, or remove the row that has the keyboard's focus.
    const is_held = shown.some((entry) => entry.details) ||
      document.activeElement.matches(".record-line:focus-visible");
    if (!is_held) shown = tail.entries;
    const is_still = is_held || tail.is_paused;
    const [state, note] = tail_state(tail, is_held);
    return card({class: "records"},
      h("div.toolbar", state, h("span.muted", note), h("div.row.actions",
        topic.data.partitions.length > 1 &&
          h("select", {"aria-label": "Partition", value: String(partition ?? "all"), onchange},
            h("option", {value: "all"}, "All partitions"),
            topic.data.partitions.map((each) =>
              h("option", {value: each.partition}, `Partition ${each.partition}`))),
        offset_form(["topics", name], {partition}),
        button(is_still ? "Resume" : "Pause", () => set_paused(!is_still)))),
      job_problems(tail.job),
      shown.length > 0 ? record_header("Key", "Value") : tail.job?.is_running && placeholder(),
      shown.map((entry) => live_row(page, entry)));
  };
}
