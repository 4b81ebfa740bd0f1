// The list of topics.

import {h} from "./dom.js";
import {bytes} from "./format.js";
import {
  INVENTORY_INTERVAL_MS, acl_note, missing_figures, number_column, topic_badges,
} from "./inventory.js";
import {replace_query} from "./router.js";
import {data_table} from "./table.js";
import {card, empty, heading, link, loaded} from "./widgets.js";

const COLUMNS = [
  {
    title: "Topic",
    value: (topic) => topic.name,
    cell: (topic) => h("div.row.lines", link(["topics", topic.name]), topic_badges(topic)),
  },
  number_column("Partitions", "partition_count", {is_minor: true}),
  number_column("Replicas", "replication", {is_minor: true}),
  number_column("Offsets", "records"),
  number_column("Size", "bytes", {format: bytes}),
];

export function open(page) {
  page.title("Topics");
  const topics = page.poll("topics", INVENTORY_INTERVAL_MS);
  let shows_internal = "internal" in page.query;
  const list = data_table({
    noun: "topic",
    key: (topic) => topic.name,
    query_key: "filter",
    columns: COLUMNS,
    empty: empty("No topics", "Topics appear here when a source or a Kafka client creates them."),
  });
  // Trouble is never hidden.
  const is_shown = (topic) =>
    shows_internal || !topic.internal || topic.offline > 0 || topic.under_replicated > 0;

  function onchange(event) {
    shows_internal = event.target.checked;
    replace_query({internal: shows_internal ? 1 : null});
  }

  return () => [heading("Topics"), loaded(topics, (data) => [
    missing_figures(data),
    card({}, list(data.topics.filter(is_shown), h("label.row",
      h("input", {type: "checkbox", checked: shows_internal, onchange}), "Show internal topics"))),
    acl_note(),
  ])];
}
