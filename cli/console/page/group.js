// One consumer group: its offsets and its members.

import {path} from "./api.js";
import {count} from "./format.js";
import {
  INVENTORY_INTERVAL_MS, NO_MEMBERS, group_badge, missing_figures, number_column,
} from "./inventory.js";
import {data_table} from "./table.js";
import {card, empty, heading, link, loaded, stats} from "./widgets.js";

const OFFSETS = {
  noun: "partition",
  key: (row) => `${row.topic}-${row.partition}`,
  empty: empty("No committed offsets"),
  columns: [
    {title: "Topic", value: (row) => row.topic, cell: (row) => link(["topics", row.topic])},
    {title: "Partition", value: (row) => row.partition},
    {title: "Member", value: (row) => row.member, class: "muted", is_minor: true},
    number_column("Committed", "committed"),
    number_column("End offset", "end", {is_minor: true}),
    number_column("Lag", "lag"),
  ],
};

const MEMBERS = {
  noun: "member",
  key: (member) => member.id,
  empty: empty("No members", NO_MEMBERS),
  columns: [
    {title: "Client", value: (member) => member.client_id},
    {title: "Host", value: (member) => member.host.replace(/^\//, "")},
    {title: "Member", value: (member) => member.id, class: "muted", is_minor: true},
    number_column("Partitions", "partition_count"),
  ],
};

export function open(page) {
  const {name} = page.params;
  page.title(name);
  const group = page.poll(path`groups/${name}`, INVENTORY_INTERVAL_MS);
  const [offsets, members] = [data_table(OFFSETS), data_table(MEMBERS)];
  return () => [
    heading(name, {parent: [["groups"], "Groups"], beside: group.data && group_badge(group.data)}),
    loaded(group, (data) => [
      missing_figures(data),
      stats([
        {name: "Lag", value: count(data.lag)},
        {name: "Topics", value: count(data.topics?.length)},
        {name: "Members", value: count(data.members?.length)},
        {name: "Coordinator", value: data.coordinator == null ? null : `Node ${data.coordinator}`},
      ]),
      data.offsets && card({title: "Offsets"}, offsets(data.offsets)),
      data.members && card({title: "Members"}, members(data.members)),
    ]),
  ];
}
