// One topic: its records, partitions, consumer groups and settings.

import {path} from "./api.js";
import {h} from "./dom.js";
import {UNKNOWN, bytes, count} from "./format.js";
import {
  INVENTORY_INTERVAL_MS, group_table, missing_figures, number_column, topic_badges,
} from "./inventory.js";
import {href} from "./router.js";
import {refusal} from "./session.js";
import {data_table} from "./table.js";
import {live_records, one_record} from "./topic_records.js";
import {badge, card, empty, heading, loaded, stats, tabs} from "./widgets.js";

function denied_records(page) {
  const {name} = page.params;
  const rights = page.load(path`session?topic=${name}`);
  return () => card({}, loaded(rights, ({denied, topics}) =>
    empty("You cannot read these records", denied.records ?? topics[name]?.read)));
}

function records_tab(page, topic) {
  if (refusal("records") || !topic.data.readable) return denied_records(page);
  return "offset" in page.query ? one_record(page) : live_records(page, topic);
}

function sync_state({leader, replicas, in_sync}) {
  if (leader === null) return badge("offline", "bad");
  const behind = replicas.filter((node) => !in_sync.includes(node));
  if (behind.length === 0) return badge("in sync", "good");
  return badge(`out of sync: ${behind.join(", ")}`, "warn");
}

function partitions_tab(page, topic) {
  const list = data_table({
    noun: "partition",
    key: (row) => row.partition,
    columns: [
      {title: "Partition", value: (row) => row.partition},
      {title: "Leader", value: (row) => row.leader},
      {title: "Replicas", cell: (row) => row.replicas.join(", "), is_minor: true},
      {title: "State", value: (row) => row.in_sync.length - row.replicas.length, cell: sync_state},
      number_column("Start offset", "start", {is_minor: true}),
      number_column("End offset", "end"),
      number_column("Size", "bytes", {format: bytes}),
    ],
  });
  return () => card({}, list(topic.data.partitions));
}

function groups_tab(page, topic) {
  const list = group_table({empty: empty("No consumer group reads this topic")});
  return () => topic.data.groups && card({}, list(topic.data.groups));
}

function settings_tab(page, topic) {
  const origin = (row) => (row.default ? h("span.muted", "default") : badge("this topic", "info"));
  const list = data_table({
    noun: "setting",
    key: (row) => row.name,
    columns: [
      {title: "Setting", value: (row) => row.name},
      {title: "Value", cell: (row) => row.value ?? UNKNOWN, class: "mono"},
      {title: "Set by", cell: origin},
    ],
  });
  return () => topic.data.settings &&
    card({}, list(topic.data.settings.toSorted((a, b) => a.default - b.default)));
}

const TABS = [
  {text: "Records", open: records_tab},
  {text: "Partitions", tab: "partitions", open: partitions_tab},
  {text: "Groups", tab: "groups", open: groups_tab},
  {text: "Settings", tab: "settings", open: settings_tab},
];

function figures(topic) {
  const lags = (topic.groups ?? []).map((group) => group.lag).filter((lag) => lag !== null);
  return stats([
    {name: "Offsets", value: count(topic.records)},
    {name: "Size", value: bytes(topic.bytes)},
    {name: "Partitions × replicas", value: `${topic.partition_count} × ${topic.replication}`},
    {name: "Largest lag", value: count(lags.toSorted((a, b) => b - a)[0])},
  ]);
}

function actions({name, readable}) {
  const q = `SELECT * FROM "${name}" LIMIT 100`;
  return readable && !refusal("records") && [
    h("a.button", {href: href(["trace"], {topic: name})}, "Trace a key"),
    h("a.button", {href: href(["sql"], {q})}, "Query with SQL"),
  ];
}

export function open(page) {
  const {name} = page.params;
  page.title(name);
  const topic = page.poll(path`topics/${name}`, INVENTORY_INTERVAL_MS);
  const current = TABS.find(({tab}) => tab === page.query.tab) ?? TABS[0];
  let describe_tab;
  return () => [
    heading(name, {
      parent: [["topics"], "Topics"],
      beside: topic.data && topic_badges(topic.data),
      actions: topic.data && actions(topic.data),
    }),
    loaded(topic, (data) => [
      missing_figures(data),
      figures(data),
      tabs(TABS.map(({text, tab}) =>
        ({text, href: href(["topics", name], {tab}), is_current: tab === current.tab}))),
      (describe_tab ??= current.open(page, topic))(),
    ]),
  ];
}
