// The list of problems: what has failed or waits, since when, why, and what to do.

import {remedy_button} from "./component_actions.js";
import {h} from "./dom.js";
import {duration, timestamp} from "./format.js";
import {status_badge, status_tone} from "./status.js";
import {pager} from "./table.js";
import {card, link} from "./widgets.js";

const PAGE_SIZE = 4;
const SUBJECTS = {node: "This node", group: "The group of workers", registry: "Schema registry"};

function problem_row(figures, problem) {
  const {kind, component, task, since_ms, reason, backlog, advice} = problem;
  const seconds = Math.max(1, Math.round((figures.data.now_ms - since_ms) / 1000));
  const since = `${timestamp(since_ms).slice(0, 19)} UTC`;
  const details = [
    task != null && kind !== "paused" && kind !== "stopped" && `task ${task}`,
    since_ms != null && `for ${duration(seconds * 1000)}, since ${since}`,
    backlog,
  ];
  return h("div.problem", {key: `${component}\n${task}\n${kind}`, class: status_tone(kind)},
    h("div.row",
      status_badge(kind),
      h("strong", component ? link(["components", component]) : SUBJECTS[kind]),
      h("span.muted.small", {title: problem.worker_id}, details.filter(Boolean).join(" · "))),
    h("div.reason", reason),
    h("div.muted", advice),
    component && remedy_button({figures, name: component}, kind));
}

// Returns `describe()` for the `problems` of the polled figures.
export function problem_list(figures) {
  const state = {page: 0};
  return () => {
    const {problems} = figures.data;
    if (problems.length === 0) return null;
    const pages = Math.ceil(problems.length / PAGE_SIZE);
    state.page = Math.min(state.page, pages - 1);
    const shown = problems.slice(state.page * PAGE_SIZE, (state.page + 1) * PAGE_SIZE);
    const header = pages > 1 && {title: "Problems", actions: pager(state, pages)};
    return card({"aria-label": "Problems", ...header},
      shown.map((problem) => problem_row(figures, problem)));
  };
}
