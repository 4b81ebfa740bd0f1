// The card with the pipeline's graph, its filter and its pages. The layout is computed again only
// when the structure, the filter, the page or the width changes.

import {h, redraw} from "./dom.js";
import {compare_names, plural} from "./format.js";
import {draw_graph, prepare_drawing} from "./graph_drawing.js";
import {build_graph, divide, edge_id} from "./graph_parts.js";
import {replace_query} from "./router.js";
import {status_rank} from "./status.js";
import {pager} from "./table.js";
import {card, empty} from "./widgets.js";

const SCROLLBAR_WIDTH_MAX = 20;

// Returns a function that calls `compute` only if `inputs` differ from those of the last call.
function memo() {
  let last = null;
  return (inputs, compute) => {
    const is_valid = last && inputs.every((input, index) => input === last.inputs[index]);
    if (!is_valid) last = {inputs, result: compute()};
    return last.result;
  };
}

function structure({components, topics, edges}) {
  return [
    ...components.map(({name, status}) => name + status),
    ...topics.map(({count}) => count),
    ...edges.map(edge_id),
  ].join("\n");
}

// A whole name selects only its node. Text also selects the bundles that may contain such a topic.
function matching(nodes, text) {
  const named = nodes.filter(({name}) => name === text);
  if (named.length > 0) return named;
  const found = nodes.filter(({name}) => name.toLowerCase().includes(text.toLowerCase()));
  return found.length > 0 ? found : nodes.filter(({prefix}) => prefix && text.startsWith(prefix));
}

// With several parts, trouble comes first. A single part keeps its layout when a status changes.
function parts_of(pipeline, text) {
  const components = pipeline.components.toSorted((a, b) => compare_names(a.name, b.name));
  const divided = () => divide(matching(build_graph({...pipeline, components}), text));
  const parts = divided();
  if (parts.length <= 1) return parts;
  components.sort((a, b) => status_rank(a.status) - status_rank(b.status));
  return divided();
}

// Returns `describe(pipeline)`.
export function graph_card(page) {
  const state = {filter: page.query.q ?? "", page: 0, width: 0};
  const [cached_parts, cached_drawing] = [memo(), memo()];
  const observer = new ResizeObserver(([entry]) => {
    // A wider graph is taller, which could bring back the scrollbar that has just gone.
    const growth = entry.contentRect.width - state.width;
    if (growth >= 0 && growth <= SCROLLBAR_WIDTH_MAX) return;
    state.width += growth;
    requestAnimationFrame(redraw);  // An observer must not resize what it observes.
  });
  page.on_close(() => observer.disconnect());
  const label = "Find a component or topic";

  function oninput(event) {
    Object.assign(state, {filter: event.target.value, page: 0});
    replace_query({q: state.filter});
  }

  function oncreate(element) {
    state.width = element.clientWidth;
    observer.observe(element);
    redraw();
  }

  return (pipeline) => {
    const text = state.filter.trim();
    const parts = cached_parts([structure(pipeline), text], () => parts_of(pipeline, text));
    state.page = Math.max(0, Math.min(state.page, parts.length - 1));
    const part = parts[state.page];
    const drawing =
      part && cached_drawing([part, state.width], () => prepare_drawing(part, state.width));
    const actions = [
      h("input",
        {type: "search", placeholder: label, "aria-label": label, value: state.filter, oninput}),
      pager(state, parts.length),
    ];
    return card({title: "Pipeline", id: "pipeline", actions},
      h("div.graph", {oncreate},
        part ? draw_graph(drawing, pipeline) : empty("No component or topic has such a name")),
      pipeline.hidden_topics > 0 && h("p.pad.muted",
        `Not shown: ${plural(pipeline.hidden_topics, "topic")} that you may not describe.`));
  };
}
