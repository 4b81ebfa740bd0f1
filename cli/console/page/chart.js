// A figure with a small chart of its last minutes. The scale starts at zero, and an unknown point
// is a gap.

import {h} from "./dom.js";
import {time_of_day} from "./format.js";

const POINTS_MIN = 12;
const HEIGHT = 40;
// The mouse's position from 0 to 1. It is shared, so that all charts show the same moment.
let pointer = null;

function outlines(values, peak) {
  let [line, area] = ["", ""];
  values.forEach((value, x) => {
    if (value == null) return;
    const y = (HEIGHT - (peak > 0 ? (HEIGHT * value) / peak : 0)).toFixed(1);
    const starts = values[x - 1] == null;
    line += starts ? `M${x} ${y}h0` : `L${x} ${y}`;
    area += starts ? `M${x} ${HEIGHT}V${y}` : `L${x} ${y}`;
    if (values[x + 1] == null) area += `V${HEIGHT}z`;
  });
  return [h("path.area", {d: area}), h("path.line", {d: line})];
}

function onpointermove(event) {
  const {left, width} = event.currentTarget.getBoundingClientRect();
  pointer = Math.max(0, Math.min(1, (event.clientX - left) / width));
}

// Without this, a view that is left by keyboard would freeze the figures of the next one.
addEventListener("hashchange", () => (pointer = null));

export function chart({name, value, format, history, series}) {
  const points = history?.[series] ?? [];
  const values = [...Array(Math.max(0, POINTS_MIN - points.length)).fill(null), ...points];
  const last = values.length - 1;
  const has_points = points.some((each) => each != null);
  const peak = Math.max(value, ...values);
  const pointed = has_points && pointer !== null ? Math.round(pointer * last) : null;
  const minutes = Math.ceil((values.length * history?.step_ms) / 60_000);
  let note = has_points ? `${minutes} min peak ${format(peak)}` : "no history yet";
  if (pointed !== null) note = time_of_day(history.end_ms - (last - pointed) * history.step_ms);
  const attributes = {
    viewBox: `0 0 ${last} ${HEIGHT}`,
    preserveAspectRatio: "none",
    "aria-hidden": true,
    onpointermove,
    onpointerleave: () => (pointer = null),
  };
  return h("div.stat.chart",
    h("div",
      h("div.stat-name", name),
      h("div.stat-value", format(pointed === null ? value : values[pointed])),
      h("div.stat-note", note)),
    h("svg", attributes,
      outlines(values, peak),
      h("path.axis", {d: `M0 ${HEIGHT}H${last}`}),
      pointed !== null && h("path.axis", {d: `M${pointed} 0V${HEIGHT}`})));
}
