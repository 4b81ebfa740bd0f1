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

let closed = null;

export function status_tone(status) {
  return STATUSES.get(status) ?? "muted";
}

export function status_rank(status) {
  return [...STATUSES.keys()].indexOf(status);
}

export function status_badge(status) {
  return badge(status, status_tone(status));
}

// The server asks for longer pauses when the pipeline is large. A view starts with the figures of
// the view that has just closed, so that a change of tabs does not blank the page.
export function poll_figures(page, target) {
  const figures = page.poll(target, () => figures.data?.poll_ms ?? 2000);
  if (closed?.target === target && Date.now() - closed.at_ms < 1000) figures.data = closed.data;
  page.on_close(() => {
    closed = figures.error ? null : {target, data: figures.data, at_ms: Date.now()};
  });
  return figures;
}
