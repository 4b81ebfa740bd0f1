// Tables. A column has a `title`, and `value(row)` with an optional `format`, or `cell(row)`, or
// both. `is_number` aligns it right, and `is_minor` hides it in a narrow window.

import {h} from "./dom.js";
import {UNKNOWN, compare_names, count, plural} from "./format.js";
import {current_address, replace_query} from "./router.js";
import {button, empty} from "./widgets.js";

function classes(column) {
  const names = [column.is_number && "number", column.is_minor && "minor", column.class];
  return names.filter(Boolean).join(" ") || null;
}

function cell(column, row) {
  if (column.cell) return column.cell(row);
  const format = column.format ?? (column.is_number ? count : (value) => value ?? UNKNOWN);
  return format(column.value(row));
}

function plain_header(column) {
  return h("th", {class: classes(column)}, column.title);
}

export function table(columns, rows, {key, row_class, header = plain_header} = {}) {
  const shown = columns.filter(Boolean);
  return h("div.table", h("table",
    h("thead", h("tr", shown.map(header))),
    h("tbody", rows.map((row) => h("tr", {key: key?.(row), class: row_class?.(row)},
      shown.map((column) => h("td", {class: classes(column)}, [cell(column, row)])))))));
}

// Unknown values come last in both directions.
function sorted(rows, {column, direction}) {
  if (!column) return rows;
  return rows.toSorted((left, right) => {
    const [a, b] = [column.value(left), column.value(right)];
    if (a == null || b == null) return (a == null) - (b == null);
    return direction * (typeof a === "string" ? compare_names(a, b) : a - b);
  });
}

function sorting_header(column, state) {
  if (!column.value) return plain_header(column);
  const is_sorted = state.column === column;
  function onclick() {
    const initial = column.is_number ? -1 : 1;
    Object.assign(state, {column, direction: is_sorted ? -state.direction : initial, page: 0});
  }
  const order = state.direction > 0 ? "ascending" : "descending";
  return h("th", {class: classes(column), "aria-sort": is_sorted ? order : null},
    h("button.sort", {type: "button", onclick}, column.title));
}

// Buttons that change `state.page`.
export function pager(state, pages) {
  return pages > 1 && h("div.row.actions",
    h("span.muted", `Page ${state.page + 1} of ${count(pages)}`),
    button("Previous", () => state.page--, {kind: "small", disabled: state.page === 0}),
    button("Next", () => state.page++, {kind: "small", disabled: state.page === pages - 1}));
}

// Returns `describe(rows, ...controls)`, which remembers the filter, the order and the page. The
// filter searches `text(row)`, by default the key. With `query_key`, the address keeps it.
export function data_table(options) {
  const {columns, key, row_class, query_key, text = key, noun = "row", page_size = 50} = options;
  const filter = (query_key && current_address().query[query_key]) ?? "";
  const state = {filter, column: null, direction: 1, page: 0};
  const header = (column) => sorting_header(column, state);
  const label = `Filter ${noun}s`;

  function oninput(event) {
    Object.assign(state, {filter: event.target.value, page: 0});
    if (query_key) replace_query({[query_key]: state.filter});
  }

  return (rows, ...controls) => {
    const words = state.filter.toLowerCase().split(" ").filter(Boolean);
    const found = rows.filter((row) =>
      words.every((word) => String(text(row)).toLowerCase().includes(word)));
    const pages = Math.ceil(found.length / page_size);
    state.page = Math.max(0, Math.min(state.page, pages - 1));
    const shown = sorted(found, state).slice(state.page * page_size, (state.page + 1) * page_size);
    const has_toolbar = rows.length > 10 || controls.length > 0 || state.filter || query_key;
    return [
      has_toolbar && h("div.toolbar",
        h("input",
          {type: "search", placeholder: label, "aria-label": label, value: state.filter, oninput}),
        controls,
        h("span.muted.actions",
          words.length > 0 && `${count(found.length)} of `, plural(rows.length, noun))),
      shown.length > 0 && table(columns, shown, {key, row_class, header}),
      found.length === 0 && rows.length > 0 && empty(`No ${noun} matches the filter`),
      rows.length === 0 && (options.empty ?? empty(`No ${noun}s`)),
      pages > 1 && h("div.toolbar.pager", pager(state, pages)),
    ];
  };
}
