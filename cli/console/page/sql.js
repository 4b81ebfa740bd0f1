// The SQL box. A link fills in the query, but never runs it.

import {h} from "./dom.js";
import {save_output} from "./download.js";
import {job_problems, job_progress, start_job} from "./job.js";
import {replace_query} from "./router.js";
import {refusal} from "./session.js";
import {sql_result} from "./sql_result.js";
import {button, callout, card, empty, facts, heading, link} from "./widgets.js";

const EXAMPLES = [
  ["The first rows", (from) => `SELECT * FROM ${from} LIMIT 100`],
  ["The last hour", (from) =>
    `SELECT _timestamp, _key, _value FROM ${from} WHERE _timestamp > now() - interval '1 hour'`],
  ["Search for text", (from) => `SELECT _offset, _value FROM ${from} WHERE _value ILIKE '%text%'`],
  ["The busiest keys", (from) =>
    `SELECT _key, count(*) FROM ${from} GROUP BY 1 ORDER BY 2 DESC LIMIT 10`],
];

// These survive a visit to another view.
let query = "";
let as_of = "";

function examples(topics) {
  const readable = (topics.data?.topics ?? []).filter((each) => each.readable && !each.internal);
  const name = readable.toSorted((a, b) => b.records - a.records)[0]?.name ?? "topic";
  return card({title: "Examples"}, facts(EXAMPLES.map(([title, text]) => {
    const q = text(`"${name}"`);
    return [title, h("code", link(["sql"], q, {q}))];
  })));
}

// Selects the word at the error. The position counts characters, not UTF-16 units.
function select_error(editor, position) {
  const start = [...editor.value].slice(0, position).join("").length;
  const [word] = editor.value.slice(start).match(/^(?:\w+|.?)/u);
  editor.focus();
  editor.setSelectionRange(start, start + word.length);
}

function notices(title, job) {
  return job?.notices && callout("muted", title, job.notices.map((each) => h("p", each)));
}

function query_box(page) {
  const topics = page.load("topics");
  let editor, job, result, result_job;
  let skip_errors = "skip_errors" in page.query;

  // With a format, the result is saved as a file.
  function run(format, explain) {
    if (!query.trim()) return editor.focus();
    job?.cancel();
    replace_query({q: query, skip_errors: skip_errors ? 1 : null, as_of: as_of.trim() || null});
    const body = {query, skip_errors, format, explain, as_of: as_of.trim() || undefined};
    const on_done = (done) => format && save_output(done, `query.${format}`);
    job = start_job(page, "sql", body, {on_done});
    if (!format) result = sql_result((result_job = job));
    job.finished.then(({position}) => {
      if (position != null && query === body.query) select_error(editor, position);
    });
  }

  function onkeydown(event) {
    if (event.key === "Escape") job?.cancel();
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    run();
  }

  const onchange = (event) => (skip_errors = event.target.checked);
  return () => [
    card({onkeydown}, h("div.stack.pad",
      h("textarea", {
        "aria-label": "Query", rows: 5, spellcheck: false, autocapitalize: "off", value: query,
        placeholder: "A SELECT statement in PostgreSQL's SQL. Topics are its tables.",
        oninput: (event) => (query = event.target.value),
        oncreate: (element) => (editor = element).focus(),
      }),
      h("div.row",
        button("Run", () => run(), {kind: "primary", "aria-keyshortcuts": "Control+Enter"}),
        button("Explain", () => run(undefined, true)),
        h("label.row", "As of", h("input", {
          type: "text", value: as_of, placeholder: "now, 2 hours ago, 2026-03-01 10:00", size: 30,
          title: "Reads captured tables and views as their rows at that time (UTC)",
          oninput: (event) => (as_of = event.target.value),
          onkeydown: (event) => event.key === "Enter" && !event.ctrlKey && !event.metaKey && run(),
        })),
        job_progress(job) || h("span.muted.minor", "Ctrl+Enter"),
        h("div.row.actions",
          h("label.row", h("input", {type: "checkbox", checked: skip_errors, onchange}),
            "Skip bad records"),
          h("div.row",
            button("Download CSV", () => run("csv")),
            button("Download JSON", () => run("json"))))))),
    job_problems(job, "The query failed"),
    job !== result_job && notices("Notice for the download", job),
    notices("Notice", result_job),
    result ? result() : examples(topics),
  ];
}

export function open(page) {
  page.title("SQL");
  query = page.query.q ?? query;
  as_of = page.query.as_of ?? ("q" in page.query ? "" : as_of);
  const denied = refusal("records");
  const body = denied ? () => card({}, empty("You cannot run queries", denied)) : query_box(page);
  return () => [heading("SQL"), body()];
}
