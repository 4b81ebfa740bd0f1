// The field in the top bar that opens the trace of a row. It takes "TOPIC KEY".

import {h} from "./dom.js";
import {Resource} from "./page.js";
import {current_address, navigate} from "./router.js";
import {refusal} from "./session.js";

const SUGGESTIONS_MAX = 20;
const listing = new Resource("topics");
let text = "";

function topic_names() {
  const topics = listing.data?.topics ?? [];
  return topics.filter((topic) => topic.readable && !topic.internal).map((topic) => topic.name);
}

// A table's name stands for its topic if only one topic ends with it.
function find_topic(word) {
  const names = topic_names();
  if (names.includes(word)) return word;
  const found = names.filter((name) => name.endsWith(`.${word}`));
  return found.length === 1 ? found[0] : null;
}

// Text that does not begin with a topic is a key of the topic on the screen. The trace view asks
// for what is still missing.
function trace_query(typed) {
  const [, word, key] = typed.match(/^([\w.-]+)(?:\s+(.*))?$/) ?? [];
  const topic = word && find_topic(word);
  if (topic || key) return {topic: topic ?? word, key};
  const {parts, query} = current_address();
  return {topic: parts[0] === "topics" ? parts[1] : query.topic, key: typed};
}

async function onsubmit(event) {
  event.preventDefault();
  const typed = text.trim();
  if (!listing.data) await listing.refresh();
  text = "";
  navigate(["trace"], trace_query(typed));
}

export function focus_search_on_slash(event) {
  if (event.key !== "/" || event.ctrlKey || event.metaKey) return;
  if (event.target.closest("input, textarea, select, dialog")) return;
  event.preventDefault();
  document.getElementById("row-search").focus();
}

export function row_search() {
  const suggested = topic_names().filter((name) => name.includes(text)).slice(0, SUGGESTIONS_MAX);
  return h("form.row-search", {role: "search", onsubmit},
    h("input", {
      id: "row-search",
      list: "row-search-topics",
      placeholder: "Trace a row: topic key",
      title: refusal("records") ?? "For example: orders 4711. Shortcut: /",
      "aria-label": "Trace a row: its topic, a space and its key",
      autocomplete: "off",
      spellcheck: false,
      disabled: refusal("records") !== null,
      value: text,
      oninput: (event) => (text = event.target.value),
      onfocus: listing.refresh,
    }),
    h("datalist", {id: "row-search-topics"},
      suggested.map((name) => h("option", {value: `${name} `}))));
}
