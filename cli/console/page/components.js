// The list of sources, transforms and sinks.

import {h} from "./dom.js";
import {count, rate} from "./format.js";
import {poll_figures, status_badge, status_rank} from "./status.js";
import {data_table} from "./table.js";
import {card, empty, heading, link, loaded} from "./widgets.js";

const KINDS = ["source", "transform", "sink"];
const EXAMPLE = '[source.shop]\ntype = "postgres"\ndsn  = "${env:SHOP_DSN}"';

function figure(title, field, options) {
  return {title, value: (row) => row[field], is_number: true, is_minor: true, ...options};
}

function fault_count(value) {
  return h("span", {class: value > 0 ? "warn" : "muted"}, count(value));
}

const COLUMNS = [
  {title: "Name", value: (row) => row.name, cell: (row) => link(["components", row.name])},
  {title: "Status", value: (row) => status_rank(row.status),
   cell: (row) => status_badge(row.status)},
  {title: "Kind", value: (row) => row.kind, is_minor: true},
  {title: "Type", value: (row) => row.type, is_minor: true},
  figure("Tasks", "task_count"),
  figure("In", "in", {format: rate}),
  figure("Out", "out", {format: rate, is_minor: false}),
  figure("Lag", "lag", {is_minor: false}),
  figure("Skipped", "skipped", {format: fault_count}),
  figure("Dead letters", "dead_letters", {format: fault_count}),
];

export function no_components() {
  return card({}, empty("No components yet", h("div.stack",
    h("p", "Add a source to the pipeline file and reload it with ", h("code", "kill -HUP"),
      ", or create a connector with ", h("code", "POST /connectors"), "."),
    h("pre.code", EXAMPLE))));
}

function trouble_first(a, b) {
  const by_status = status_rank(a.status) - status_rank(b.status);
  return by_status || KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);
}

export function open(page) {
  page.title("Components");
  const figures = poll_figures(page, "pipeline");
  const list = data_table({
    noun: "component",
    query_key: "q",
    columns: COLUMNS,
    key: (row) => row.name,
    text: (row) => [row.name, row.status, row.kind, row.type, row.skipped ? "skipped" : ""].join(),
  });
  return () => [
    heading("Components",
      {actions: h("span.muted.minor", "Skipped records and dead letters count since start")}),
    loaded(figures, ({components}) =>
      components.length > 0 ? card({}, list(components.toSorted(trouble_first))) : no_components()),
  ];
}
