// Short messages about the outcome of an action. Errors and warnings stay until dismissed.

import {h, redraw} from "./dom.js";

const SHOWN_MS = 6000;
const NOTICES_MAX = 3;
let notices = [];

function dismiss(notice) {
  notices = notices.filter((other) => other !== notice);
  redraw();
}

// A hint belongs to the view that gave it.
addEventListener("hashchange", () => notices.filter(({tone}) => tone === "info").forEach(dismiss));

export function notify(text, tone = "good") {
  const notice = {text, tone};
  notices = [...notices.filter((other) => other.text !== text), notice].slice(-NOTICES_MAX);
  if (tone !== "bad" && tone !== "warn") setTimeout(() => dismiss(notice), SHOWN_MS);
  redraw();
}

export function notice_list() {
  return h("div.notices", {role: "status"}, notices.map((notice) =>
    h("div.notice", {key: notice.text, class: notice.tone},
      h("span.grow", notice.text),
      h("button.quiet.small", {"aria-label": "Dismiss", onclick: () => dismiss(notice)}, "×"))));
}
