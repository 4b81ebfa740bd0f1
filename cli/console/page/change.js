// Reads a record's value as a change of a row, and shows how the old and the new row differ.

import {h} from "./dom.js";
import {plural} from "./format.js";
import {is_object, parse, stringify} from "./json.js";
import {table} from "./table.js";
import {badge} from "./widgets.js";

const PARSED_LENGTH_MAX = 2 << 20;
const DEPTH_MAX = 32;
const CONTEXT_LENGTH = 12;
const LINE_COLUMNS_MAX = 12;
const TABLE_COLUMNS_MAX = 200;
const TOAST_PLACEHOLDER = "__debezium_unavailable_value";
const OPERATIONS = new Map([
  ["c", ["insert", "good"]],
  ["u", ["update", "info"]],
  ["d", ["delete", "bad"]],
  ["r", ["snapshot", "muted"]],
  ["t", ["truncate", "bad"]],
]);

export function clip(text, length_max) {
  return text.length > length_max ? `${text.slice(0, length_max)}…` : text;
}

function is_deeper(value, depth) {
  if (value === null || typeof value !== "object") return false;
  return depth === 0 || Object.values(value).some((member) => is_deeper(member, depth - 1));
}

// Returns null unless the text is a JSON object that is small and flat enough to format.
export function read_object(text) {
  if (text == null || text.length > PARSED_LENGTH_MAX) return null;
  try {
    const value = parse(text);
    return is_object(value) && !is_deeper(value, DEPTH_MAX) ? value : null;
  } catch {
    return null;
  }
}

// The object without Kafka Connect's schema.
export function read_payload(text) {
  const value = read_object(text);
  const has_schema = is_object(value?.payload) && "schema" in value;
  return has_schema && Object.keys(value).length === 2 ? value.payload : value;
}

// Replaces encoded values, such as base64 decimals, by those that the server has decoded.
function decoded(row, typed_text) {
  if (!is_object(row)) return null;
  const typed = read_object(typed_text);
  if (!typed) return row;
  return Object.fromEntries(Object.entries(row).map(([name, stored]) =>
    [name, stored !== TOAST_PLACEHOLDER && Object.hasOwn(typed, name) ? typed[name] : stored]));
}

// Returns {op, before, after}. Any other object has only `after`, and text has none of them.
export function read_change(record) {
  const value = read_payload(record.value);
  const is_event = OPERATIONS.has(value?.op) && is_object(value.source);
  if (!is_event) return {after: decoded(value, record.row)};
  const before = decoded(value.before, value.op === "d" ? record.row : record.previous_row);
  const after = decoded(value.after, record.row);
  return before || after || value.op === "t" ? {op: value.op, before, after} : {after: value};
}

export function operation_badge({op}) {
  return op && badge(...OPERATIONS.get(op));
}

// Null for a value that the event does not contain.
function cell_text(row, name) {
  const is_sent = row && Object.hasOwn(row, name) && row[name] !== TOAST_PLACEHOLDER;
  return is_sent ? stringify(row[name]) : null;
}

// A delete has null for each column that Postgres did not send, so its nulls are left out.
function compare(change) {
  const is_known = (name) => change.op !== "d" || change.before?.[name] !== null;
  return Object.keys({...change.before, ...change.after}).filter(is_known).map((name) => {
    const [before, after] = [change.before, change.after].map((row) => cell_text(row, name));
    const differs = before !== null && after !== null && before !== after;
    return {name: clip(name, 100).replaceAll("\n", "\\n"), before, after, differs};
  });
}

// The column's texts, without a common beginning that would push the difference out of view.
function excerpts({before, after, differs}, length_max) {
  let common = 0;
  while (differs && before[common] === after[common]) common++;
  const start = common < length_max - CONTEXT_LENGTH ? 0 : common - CONTEXT_LENGTH;
  const excerpt = (text) => text && (start > 0 ? "…" : "") + clip(text.slice(start), length_max);
  return {before: excerpt(before), after: excerpt(after)};
}

function member(column) {
  const {before, after} = excerpts(column, column.differs ? 50 : 100);
  return h("span.member", h("span.muted", `${column.name} `), column.differs
    ? [h("del", before), " → ", h("ins", after), " "] : `${after ?? before ?? "(not sent)"} `);
}

// The changed columns, or the row if no difference is known.
export function change_line(change) {
  const columns = compare(change);
  const changed = columns.filter((column) => column.differs);
  const shown = changed.length > 0 ? changed : columns;
  return [shown.slice(0, LINE_COLUMNS_MAX).map(member), shown.length > LINE_COLUMNS_MAX && "…"];
}

export function change_table(change) {
  const columns = compare(change);
  const side = (name, title, tag) => change[name] && {
    title,
    class: "mono",
    cell: (column) => (column[name] === null ? h("span.muted", "not sent")
      : h(column.differs ? tag : "span", excerpts(column, 1000)[name])),
  };
  const origin = change.before_offset == null ? "" : `, from offset ${change.before_offset}`;
  const shown = columns.filter((column, index) => index < TABLE_COLUMNS_MAX || column.differs)
    .slice(0, 2 * TABLE_COLUMNS_MAX);
  return columns.length > 0 && [
    h("div.card.difference", table([
      {title: "Column", value: (column) => column.name},
      side("before", `Old row${origin}`, "del"),
      side("after", "New row", "ins"),
    ], shown)),
    shown.length < columns.length &&
      h("p.muted", `Not shown: ${plural(columns.length - shown.length, "column")}.`),
    change.op === "d" && h("p.muted", "Nulls are left out. Without REPLICA IDENTITY FULL, " +
      "Postgres sends only the key, and any other value is a placeholder."),
    change.op === "u" && !change.before &&
      h("p.muted", "This event has no old row. To capture it, set REPLICA IDENTITY FULL."),
  ];
}
