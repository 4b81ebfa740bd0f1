// The cluster: its nodes, whether each may be stopped, partitions that lack replicas, and workers.

import {h} from "./dom.js";
import {UNKNOWN, bytes, count, plural} from "./format.js";
import {data_table, table} from "./table.js";
import {badge, callout, card, heading, link, loaded, stats} from "./widgets.js";

// Large clusters cost more to describe.
const poll_interval_ms = (cluster) =>
  Math.min(2000 + 10 * (cluster?.partition_count ?? 0), 15_000);

const state_badge = (is_running) => (is_running ? badge("Running", "good") : badge("Down", "bad"));

function warnings({nodes, quorum, problems}) {
  return [
    !quorum && nodes.some((node) => !node.running) &&
      callout("bad", "The cluster may have lost its quorum",
        "Start the nodes that are down. Without a quorum, no leaders are elected, and more ",
        "partitions may be unavailable than this page shows."),
    problems.length > 0 &&
      callout("warn", "Some figures are missing", problems.map((text) => h("div", text))),
  ];
}

function summary({nodes, quorum, partition_count, under_replicated, offline}) {
  const running = nodes.filter((node) => node.running);
  const voters = (list) => list.filter((node) => node.voter).length;
  return stats([
    {name: "Nodes running", value: `${running.length} of ${nodes.length}`,
      tone: running.length < nodes.length ? "bad" : null},
    quorum
      ? {name: "Quorum", value: `${voters(running)} of ${voters(nodes)}`,
        note: `leader ${quorum.leader}, epoch ${quorum.epoch}`,
        tone: voters(running) < voters(nodes) ? "warn" : null}
      : {name: "Quorum", value: "Unknown", tone: "warn"},
    {name: "Partitions", value: count(partition_count)},
    {name: "Under-replicated", value: count(under_replicated),
      tone: under_replicated > 0 ? "warn" : null},
    {name: "Offline", value: count(offline), tone: offline > 0 ? "bad" : null},
  ]);
}

function roles(node, quorum) {
  const controller = node.id === quorum?.leader ? "active controller" : "controller";
  return [
    h("div.nowrap", [node.broker && "broker", node.voter && controller].filter(Boolean).join(", ")),
    node.quorum_lag > 0 &&
      h("div.small.muted", `${plural(node.quorum_lag, "metadata record")} behind`),
  ];
}

// An earlier "yes" may be wrong by now.
function verdict(node, is_stale) {
  if (!node.running) return UNKNOWN;
  if (is_stale || node.may_stop == null) return badge("Unknown");
  if (node.may_stop) return badge("Yes", "good");
  return [badge("No", "warn"), node.reasons.map((reason) => h("div.small.muted", reason))];
}

function nodes_card({nodes, quorum}, is_stale) {
  const figure = (title, name, format) =>
    ({title, value: (node) => node[name], format, is_number: true, is_minor: true});
  const is_any_free = !is_stale && nodes.some((node) => node.may_stop);
  const advice = is_any_free && h("span.small.muted", "Stop only one node at a time.");
  return card({title: "Nodes", id: "nodes", actions: advice}, table([
    {title: "Node", cell: (node) => [
      h("strong", node.id),
      node.rack && h("span.muted", ` in rack ${node.rack}`),
      h("div.small.muted.mono.nowrap.minor", node.address),
    ]},
    {title: "State", cell: (node) => state_badge(node.running)},
    {title: "Roles", cell: (node) => roles(node, quorum), is_minor: true},
    figure("Leaders", "leaders"),
    figure("Replicas", "replicas"),
    figure("Size", "bytes", bytes),
    figure("Disk free", "free_bytes", bytes),
    {title: "May be stopped", cell: (node) => verdict(node, is_stale)},
  ], nodes, {key: (node) => node.id}));
}

function missing_replicas({leader, replicas, in_sync}) {
  return replicas.filter((id) => leader == null || !in_sync.includes(id)).join(", ");
}

const PARTITION_COLUMNS = [
  {title: "Topic", value: (row) => row.topic, cell: (row) => link(["topics", row.topic])},
  {title: "Partition", value: (row) => row.partition, is_number: true},
  {title: "State", cell: (row) =>
    (row.leader == null ? badge("Offline", "bad") : badge("Under-replicated", "warn"))},
  {title: "Leader", value: (row) => row.leader, is_minor: true},
  {title: "Replicas", cell: (row) => row.replicas.join(", "), is_minor: true},
  {title: "Waits for node", value: missing_replicas, is_minor: true},
];

function partitions_card({partitions, under_replicated, offline}, list) {
  const total = under_replicated + offline;
  const note = partitions.length < total &&
    h("span.small.muted", `${count(partitions.length)} of ${count(total)} are listed.`);
  return total > 0 && card({title: "Partitions that lack replicas", id: "lacking", actions: note},
    partitions.length > 0 && list(partitions));
}

const WORKER_COLUMNS = [
  {title: "Worker", cell: (worker) => h("strong", worker.id)},
  {title: "Address", cell: (worker) => [
    h("span.mono", worker.worker_id || UNKNOWN),
    worker.self && h("span.small.muted", " serves this page"),
  ]},
  {title: "State", cell: (worker) => state_badge(worker.live)},
  {title: "Tasks", value: (worker) => worker.tasks, is_number: true},
  {title: "Pipeline file", cell: (worker) => worker.file || UNKNOWN, class: "mono", is_minor: true},
  {title: "Checksum", cell: (worker) => (worker.file ? worker.checksum : UNKNOWN),
    class: "mono", is_minor: true},
];

function workers_section({workers, problem, files_agree, differing = []}) {
  return [
    problem && callout("warn", "The list of workers may be out of date", problem),
    !files_agree && callout("warn", "The workers' pipeline files differ",
      "A component runs only on workers whose file contains it. ",
      differing.length > 0 && `These differ: ${differing.join(", ")}.`),
    card({title: "Workers", id: "workers"},
      table(WORKER_COLUMNS, workers, {key: (worker) => worker.id})),
  ];
}

export function open(page) {
  page.title("Cluster");
  const interval_ms = () => poll_interval_ms(cluster.data);
  const cluster = page.poll("cluster/nodes", interval_ms);
  const workers = page.poll("cluster", interval_ms);
  const list = data_table({noun: "partition", columns: PARTITION_COLUMNS, page_size: 10,
    key: (row) => `${row.topic}-${row.partition}`});
  return () => [
    heading("Cluster", {beside: h("span.small.muted.mono", cluster.data?.cluster_id)}),
    loaded(cluster, (data) => [
      warnings(data),
      summary(data),
      nodes_card(data, Boolean(cluster.error)),
      partitions_card(data, list),
    ]),
    loaded(workers, workers_section),
  ];
}
