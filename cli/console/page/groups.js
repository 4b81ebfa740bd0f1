// The list of consumer groups.

import {INVENTORY_INTERVAL_MS, acl_note, group_table, missing_figures} from "./inventory.js";
import {card, empty, heading, loaded} from "./widgets.js";

export function open(page) {
  page.title("Consumer groups");
  const groups = page.poll("groups", INVENTORY_INTERVAL_MS);
  const list = group_table({
    query_key: "filter",
    empty: empty("No consumer groups", "Sinks, transforms and Kafka consumers appear here."),
  });
  return () => [
    heading("Consumer groups"),
    loaded(groups, (data) => [missing_figures(data), card({}, list(data.groups)), acl_note()]),
  ];
}
