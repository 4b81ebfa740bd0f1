// The rows of a query, one page at a time.

import {clip} from "./change.js";
import {h} from "./dom.js";
import {bytes, duration, plural} from "./format.js";
import {data_table} from "./table.js";
import {badge, callout, card, empty} from "./widgets.js";

const COLUMNS_MAX = 100;
const CELL_LENGTH_MAX = 120;

const cell_text = (cell) => cell?.text ?? cell;

function describe_cell(cell) {
  if (cell == null) return h("i.muted", "null");
  const text = cell_text(cell);
  if (text.length <= CELL_LENGTH_MAX) return text;
  return h("details",
    h("summary", clip(text, 40), " ", cell.size && badge(bytes(cell.size), "warn")),
    h("pre.code", text),
    cell.size && h("p.warn", "A download has the whole value."));
}

function summary({items, state, truncated, progress, elapsed_ms}) {
  const is_whole = state === "done" && !truncated;
  const read = progress ? `${plural(progress.records, "record")} read in ` : "";
  return {
    title: plural(items.length, "row") + (is_whole ? "" : ", incomplete"),
    actions: h("span.muted", read + duration(elapsed_ms)),
  };
}

// Returns a function that describes the result so far.
export function sql_result(job) {
  const columns = [];  // With SELECT *, later rows may add columns.
  const list = data_table({
    columns,
    text: (row) => row.map(cell_text).join(" "),
    empty: empty("The query returned no rows"),
  });
  return () => {
    if (job.items.length === 0 && job.state !== "done") return null;
    for (const {name, is_number} of (job.columns ?? []).slice(columns.length, COLUMNS_MAX)) {
      const index = columns.length;
      columns.push({title: clip(name, 64), is_number, cell: (row) => describe_cell(row[index])});
    }
    return card({class: "sql-result", ...summary(job)},
      job.truncated && callout("warn", "The result has more rows",
        "Narrow the query, or download the result."),
      job.columns?.length > COLUMNS_MAX &&
        callout("warn", `Only the first ${COLUMNS_MAX} columns are shown`, "A download has all."),
      list(job.items));
  };
}
