// Words and colours for the states of components and tasks, and polls of the pipeline's figures.

import {badge} from "./widgets.js";

// The worst comes first.
const STATUSES = new Map([
  ["failed", "bad"],
  ["node", "bad"],
  ["group", "warn"],
  ["registry", "warn"],
  ["unassigned", "warn"],
  ["waiting", "warn"],
  ["restarting", "info"],
  ["paused", "info"],
  ["reading", "info"],
  ["stopped", "muted"],
  ["running", "good"],
  ["done", "good"],
]);

export function status_tone(status) {
  return STATUSES.get(status) ?? "muted";
}

export function status_rank(status) {
  return [...STATUSES.keys()].indexOf(status);
}

export function status_badge(status) {
  return badge(status, status_tone(status));
}

export function is_capture({kind, type}) {
  return kind === "source" && type === "postgres";
}

// The server asks for longer pauses when the pipeline is large.
export function poll_figures(page, target) {
  const figures = page.poll(target, () => figures.data?.poll_ms ?? 2000);
  return figures;
}
