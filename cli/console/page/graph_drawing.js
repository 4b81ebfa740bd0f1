// The graph as SVG: components, topics, and edges with their rate and lag.

import {h} from "./dom.js";
import {compact, count, plural, rate, shorten} from "./format.js";
import {lay_out} from "./graph_layout.js";
import {edge_id, lineage} from "./graph_parts.js";
import {href} from "./router.js";
import {status_tone} from "./status.js";

const COMPONENT = {half_height: 22, width_min: 132, padding: 36, font: "600 13px"};
const TOPIC = {half_height: 13, width_min: 80, padding: 24, font: "12px"};
const LINE_HEIGHT = 17;
const TEXT_WIDTH_MAX = 170;
const SCALE_MIN = 0.85;  // A wider graph scrolls.

const ruler = document.createElement("canvas").getContext("2d");
const font_family = getComputedStyle(document.body).fontFamily;

function fit(name, font, width_max) {
  ruler.font = `${font} ${font_family}`;
  for (let length = Math.min(name.length, 40); ; length--) {
    const text = shorten(name, length);
    const width = Math.ceil(ruler.measureText(text).width);
    if (width <= width_max || length < 5) return {text, width};
  }
}

function topic_notes(node) {
  if (node.count === 0) return ["no known topic"];
  return node.count > 1 ? [plural(node.count, "topic")] : [];
}

function measure(node, part) {
  const shape = node.kind === "topic" ? TOPIC : COMPONENT;
  const bundle = node.prefix ? `${node.prefix}…` : `${node.name}, …`;
  const title = fit(node.count > 1 ? bundle : node.name, shape.font, TEXT_WIDTH_MAX);
  const width = Math.max(shape.width_min, title.width + shape.padding);
  const omitted = [...node.inputs, ...node.outputs].filter((edge) => !part.edges.has(edge)).length;
  const notes = topic_notes(node);
  if (omitted > 0) notes.push(`+${plural(omitted, node.kind === "topic" ? "component" : "link")}`);
  const outlets = node.outlets.map(({id, name}) => ({id, ...fit(name, "11px", width - 40)}));
  const below = shape.half_height + LINE_HEIGHT * (outlets.length + notes.length);
  return {title: title.text, notes, outlets, width, above: shape.half_height, below};
}

// Everything that stays the same from one poll to the next.
export function prepare_drawing(part, width_available) {
  const layout = lay_out(part, (node) => measure(node, part), width_available);
  const scale = Math.max(SCALE_MIN, Math.min(1, width_available / layout.width));
  // Columns from left to right are also the order of the Tab key.
  const boxes = [...layout.boxes].sort(([, a], [, b]) => a.x - b.x || a.y - b.y);
  return {...layout, boxes, scale, highlighted: null};
}

function edge_path({chain, is_backwards}) {
  const [start, end] = [chain[0], chain.at(-1)];
  let [x, y] = [start.x + start.width, start.y];
  let path = is_backwards ? `M${x + 6} ${y - 3}l-5 3l5 3` : `M${end.x - 6} ${end.y - 3}l5 3l-5 3`;
  path += `M${x} ${y}`;
  for (const box of chain.slice(1)) {
    const entry = box === end ? box.x - 7 : box.x + 4;
    const middle = (x + entry) / 2;
    path += `C${middle} ${y} ${middle} ${box.y} ${entry} ${box.y}`;
    [x, y] = [box === end ? box.x - 1 : box.x + box.width - 4, box.y];
    path += `H${x}`;
  }
  return path;
}

function edge_shape(route, figures, is_faded) {
  const edge = figures.edges.get(route.edge.id);
  const {status} = figures.components.get(edge.component);
  const is_blocked = edge.kind === "reads" && status !== "running";
  const classes = [edge.kind, edge.rate > 0 && "flowing", is_faded && "faded"];
  if (is_blocked) classes.push("blocked", status_tone(status));
  const [x, y] = [route.label.x + route.label.width / 2, route.label.y];
  return h("g.edge", {key: route.edge.id, class: classes.filter(Boolean).join(" ")},
    h("path", {d: edge_path(route)}),
    h("text", {x, y: y - 5}, rate(edge.rate)),
    edge.lag > 0 && h("text.lag", {x, y: y + 13}, `lag ${compact(edge.lag)}`));
}

function component_shape(box, {name, kind, type, status, skipped}) {
  const role = type && type.length + kind.length < 16 ? `${type} ${kind}` : kind;
  let [caption, tone] = [status, status_tone(status)];
  if (status === "running") {
    [caption, tone] = skipped > 0 ? [`${compact(skipped)} skipped`, "warn"] : [role, tone];
  }
  return h("a.component", {href: href(["components", name]), class: tone},
    h("title", `${name}: ${role}, ${status}`),
    h("rect", {y: -box.above, width: box.width, height: 2 * box.above, rx: 7}),
    h("circle", {cx: 14, cy: -7, r: 3.5}),
    h("text.name", {x: 24, y: -3}, box.title),
    h("text.role", {x: 24, y: 13}, caption));
}

function topic_shape(box, node) {
  const target =
    node.count === 1 ? href(["topics", node.name]) : href(["topics"], {q: node.prefix});
  return h("a.topic", {href: target, class: node.count === 0 && "absent"},
    h("title", node.count > 1 ? `${node.name} and ${count(node.count - 1)} more` : node.name),
    h("rect", {y: -box.above, width: box.width, height: 2 * box.above, rx: box.above}),
    h("text", {x: box.width / 2, y: 4}, box.title));
}

function outlet_shape(text, {kind, topic, records}, y) {
  const [section, noun] =
    kind === "late" ? ["topics", "late record"] : ["dead-letters", "dead letter"];
  // The topic may not exist before its first record.
  const target = records > 0 ? href([section, topic]) : href([section]);
  return h("a.outlet", {href: target, class: records > 0 ? "warn" : "muted"},
    h("title", `${topic}: ${plural(records, noun)} since the tasks started`),
    h("path", {d: `M14 ${y - 14}v10h6`}),
    h("text", {x: 24, y}, text, records > 0 && ` · ${compact(records)}`));
}

function node_shape(drawing, node, box, figures) {
  const highlight = () => (drawing.highlighted = lineage([node]));
  const clear = () => (drawing.highlighted = null);
  const line_y = (index) => box.above + LINE_HEIGHT * (index + 1) - 3;
  const attributes = {
    key: node.id,
    transform: `translate(${box.x} ${box.y})`,
    onpointerenter: highlight,
    onpointerleave: clear,
  };
  return h("g", attributes,
    node.kind === "topic"
      ? topic_shape(box, node)
      : component_shape(box, figures.components.get(node.name)),
    box.outlets.map(({id, text}, index) =>
      outlet_shape(text, figures.edges.get(id), line_y(index))),
    box.notes.map((note, index) =>
      h("text.note", {x: box.width / 2, y: line_y(box.outlets.length + index)}, note)));
}

export function draw_graph(drawing, pipeline) {
  const {width, height, scale, highlighted} = drawing;
  const figures = {
    components: new Map(pipeline.components.map((component) => [component.name, component])),
    edges: new Map(pipeline.edges.map((edge) => [edge_id(edge), edge])),
  };
  const size = {width: Math.floor(width * scale), height: Math.ceil(height * scale)};
  return h("svg", {...size, viewBox: `0 0 ${width} ${height}`, "aria-label": "Pipeline graph"},
    drawing.routes.map((route) =>
      edge_shape(route, figures, highlighted && !highlighted.has(route.edge))),
    drawing.boxes.map(([node, box]) => node_shape(drawing, node, box, figures)));
}
