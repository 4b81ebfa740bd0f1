// A figure with a small chart of its last minutes. The scale starts at zero, and an unknown point
// is a gap.

import {h} from "./dom.js";
import {duration, time_of_day} from "./format.js";

const POINTS = 60;
const HEIGHT = 40;
let pointed = null;  // the point under the mouse, shared so that all charts show the same moment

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
  pointed = Math.round(((event.clientX - left) / width) * (POINTS - 1));
}

export function chart({name, value, format, history, series}) {
  const values = [...Array(POINTS).fill(null), ...(history?.[series] ?? [])].slice(-POINTS);
  const has_points = values.some((each) => each != null);
  const peak = Math.max(...values);
  const is_pointed = has_points && pointed !== null;
  let note = "no history yet";
  if (is_pointed) note = time_of_day(history.end_ms - (POINTS - 1 - pointed) * history.step_ms);
  else if (has_points) note = `${duration(POINTS * history.step_ms)} peak ${format(peak)}`;
  const attributes = {
    viewBox: `0 0 ${POINTS - 1} ${HEIGHT}`,
    preserveAspectRatio: "none",
    "aria-hidden": true,
    onpointermove,
    onpointerleave: () => (pointed = null),
  };
  return h("div.stat.chart",
    h("div",
      h("div.stat-name", name),
      h("div.stat-value", format(is_pointed ? values[pointed] : value)),
      h("div.stat-note", note)),
    h("svg", attributes,
      h("path.axis", {d: `M0 ${HEIGHT}H${POINTS - 1}`}),
      is_pointed && h("path.axis", {d: `M${pointed} 0V${HEIGHT}`}),
      outlines(values, peak)));
}
