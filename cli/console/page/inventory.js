// What the views of topics, consumer groups and dead letters share.

import {h} from "./dom.js";
import {count} from "./format.js";
import {session} from "./session.js";
import {data_table} from "./table.js";
import {badge, callout, link} from "./widgets.js";

export const INVENTORY_INTERVAL_MS = 5000;
export const NO_MEMBERS = "Kafka's state is Empty. The consumers have stopped, or they read " +
  "without joining the group, as Postgres sinks and views do.";
const LINKS_MAX = 3;

export function number_column(title, field, more = {}) {
  return {title, value: (row) => row[field], is_number: true, ...more};
}

export function missing_figures({problems}) {
  return problems.length > 0 &&
    callout("warn", "Some figures are missing", problems.map((problem) => h("p", problem)));
}

export function acl_note() {
  return session.principal &&
    h("p.muted", `This list has only what the ACLs of ${session.principal} allow.`);
}

export function topic_badges(topic) {
  return [
    topic.internal && badge("internal"),
    topic.offline > 0 && badge(`${count(topic.offline)} offline`, "bad"),
    topic.under_replicated > 0 &&
      badge(`${count(topic.under_replicated)} under-replicated`, "warn"),
  ];
}

export function group_badge({state}) {
  if (state === "Empty") return h("span", {title: NO_MEMBERS}, badge("Offsets only"));
  const tone = {Stable: "good", Dead: "muted"}[state] ?? "warn";
  return badge(state || "Unknown", tone);
}

function topic_links({topics}) {
  return topics && [
    topics.slice(0, LINKS_MAX).map((name, index) => [index > 0 && ", ", link(["topics", name])]),
    topics.length > LINKS_MAX && h("span.muted", ` and ${count(topics.length - LINKS_MAX)} more`),
  ];
}

export function group_table(options) {
  return data_table({
    noun: "group",
    key: (group) => group.name,
    text: (group) => `${group.name} ${group.topics ?? ""}`,
    columns: [
      {title: "Group", value: (group) => group.name, cell: (group) => link(["groups", group.name])},
      {title: "State", value: (group) => group.state, cell: group_badge},
      {title: "Topics", cell: topic_links, is_minor: true},
      number_column("Lag", "lag"),
    ],
    ...options,
  });
}
