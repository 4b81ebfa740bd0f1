// One record as a line and in detail. Both are bounded, whatever the size of the record.

import {
  change_line, change_table, clip, operation_badge, read_change, read_object, read_payload,
} from "./change.js";
import {h} from "./dom.js";
import {save_record} from "./download.js";
import {UNKNOWN, bytes, plural, timestamp} from "./format.js";
import {stringify} from "./json.js";
import {href, navigate} from "./router.js";
import {badge, button, facts} from "./widgets.js";

const LINE_LENGTH_MAX = 240;
const SHOWN_LENGTH_MAX = 32 << 10;
const TRACED_KEY_LENGTH_MAX = 1000;
const HEADERS_MAX = 50;
const INDENT_MAX = 32;
// Binary numbers can be valid UTF-8. White space and the escapes of coloured logs are text.
const BINARY = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

// `part` is "key" or "value".
function part_text(record, part) {
  const hex = record[`${part}_hex`];
  if (hex != null) return `\\x${hex}`;
  const text = record[part] ?? null;
  const beginning = text?.slice(0, SHOWN_LENGTH_MAX) ?? "";
  if (!BINARY.test(beginning)) return text;
  const digits = (byte) => byte.toString(16).padStart(2, "0");
  return `\\x${Array.from(new TextEncoder().encode(beginning), digits).join("")}`;
}

// Changes only the white space of valid JSON. Parsing would reorder members and drop repeated ones.
function indented(json) {
  let depth = 0;
  const line_break = () => `\n${"  ".repeat(Math.min(depth, INDENT_MAX))}`;
  return json.replace(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:\s]/g, (token) => {
    if (token.length > 1) return token;
    if ("{[".includes(token)) depth++;
    if ("}]".includes(token)) depth--;
    if ("{[,".includes(token)) return token + line_break();
    if ("}]".includes(token)) return line_break() + token;
    return token === ":" ? ": " : "";
  });
}

export function position({partition, offset}) {
  return `${partition}@${offset}`;
}

export function record_time(record) {
  return record.timestamp >= 0 ? timestamp(record.timestamp) : UNKNOWN;
}

// Today's date is left out.
export function short_time(record) {
  const [date, time = ""] = record_time(record).split(" ");
  const is_today = timestamp(Date.now()).startsWith(date);
  return is_today ? time.slice(0, -1) : `${date} ${time.slice(0, 5)}`;
}

export function key_line(record) {
  const members = Object.entries(read_payload(record.key) ?? {});
  const text = members.map(([name, value]) => `${name}=${stringify(value)}`).join(" ");
  return clip(text || (part_text(record, "key") ?? UNKNOWN), LINE_LENGTH_MAX);
}

export function value_line(record, change = read_change(record)) {
  const text = part_text(record, "value");
  if (text === null) return badge("tombstone");
  if (text === "") return badge("empty");
  const has_columns = change.op || Object.keys(change.after ?? {}).length > 0;
  if (has_columns) return [operation_badge(change), change_line(change)];
  const size = record.value_size;
  return [size && badge(bytes(size), "warn"), clip(text, LINE_LENGTH_MAX)];
}

function part_block(page, record, part) {
  const stored = part_text(record, part);
  if (!stored) return h("span.muted", stored === null ? "null" : "empty");
  const object = part === "value" && stored.length <= SHOWN_LENGTH_MAX && read_object(stored);
  const text = object ? indented(stored) : stored;
  const size = record[`${part}_size`];
  return h("div.stack",
    h("pre.code", clip(text, SHOWN_LENGTH_MAX)),
    (size || text.length > SHOWN_LENGTH_MAX) && h("div.row",
      h("span.warn", `Only the beginning${size ? ` of ${bytes(size)}` : ""} is shown.`),
      button(`Download the ${part}`, () => save_record(page, record, part), {kind: "small"})));
}

function header_list(headers) {
  const text = (header, part) => clip(part_text(header, part) ?? "null", 1000);
  return [
    headers.slice(0, HEADERS_MAX).map((header) =>
      h("div.mono", h("span.muted", `${text(header, "key")}: `), text(header, "value"))),
    headers.length > HEADERS_MAX &&
      h("p.muted", `Not shown: ${plural(headers.length - HEADERS_MAX, "header")}.`),
  ];
}

function record_links({topic, partition, offset, key}) {
  const q = `SELECT * FROM "${topic}"\nWHERE _partition = ${partition} AND _offset = ${offset}`;
  const action = (text, ...address) => h("a.button.small", {href: href(...address)}, text);
  const is_traceable = key && key.length <= TRACED_KEY_LENGTH_MAX;
  return h("div.row",
    is_traceable && action("Trace this key", ["trace"], {topic, key}),
    action("Open in SQL", ["sql"], {q: `${q} LIMIT 1`}),
    action("Link to this record", ["topics", topic], {partition, offset}));
}

// `more` has further pairs of a name and a value.
export function record_details(page, record, {change = read_change(record), more = []} = {}) {
  const value = part_block(page, record, "value");
  return h("div.stack.pad.record-details",
    change.op && change_table(change),
    facts([
      ...more,
      ["Position", `Partition ${record.partition}, offset ${record.offset}`],
      ["Time", record_time(record)],
      ["Key", part_block(page, record, "key")],
      ["Value", change.op ? h("details", h("summary", "The whole event"), value) : value],
      record.headers?.length > 0 && ["Headers", header_list(record.headers)],
    ]),
    record_links(record));
}

// A line that opens. `entry` has the `record`, and keeps its `details` while they are shown.
export function record_row(entry, cells, describe_details) {
  const onclick = () => (entry.details = entry.details ? null : describe_details());
  return h("div.record", {key: position(entry.record)},
    h("button.record-line", {type: "button", "aria-expanded": Boolean(entry.details), onclick},
      cells),
    entry.details);
}

export function position_cells(record) {
  return [h("span.muted", short_time(record)), h("span.muted", position(record))];
}

// Opens an address with the typed `offset`, and with the `partition` if that is typed too.
export function offset_form(parts, query) {
  function onsubmit(event) {
    event.preventDefault();
    const [offset, partition] = event.target.elements.offset.value.split("@").reverse();
    navigate(parts, {...query, partition: partition ?? query.partition, offset});
  }
  const label = "Go to an offset, as 17 or 0@17";
  return h("form", {onsubmit}, h("input", {
    name: "offset", size: 12, required: true, pattern: "(\\d{1,9}@)?\\d{1,18}",
    autocomplete: "off", placeholder: "Go to offset", title: label, "aria-label": label,
  }));
}

export function record_header(...titles) {
  return h("div.record-line.record-header.minor",
    ["Time (UTC)", "Partition@offset", ...titles].map((title) => h("span", title)));
}
