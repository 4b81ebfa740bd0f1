// The small parts that every view uses. Each function returns a description for dom.js.

import {ApiError} from "./api.js";
import {h} from "./dom.js";
import {UNKNOWN} from "./format.js";
import {notify} from "./notices.js";
import {href} from "./router.js";

export function link(parts, text = parts.at(-1), query = {}) {
  return h("a", {href: href(parts, query)}, text);
}

export function heading(title, {parent, beside, actions} = {}) {
  return h("div.heading",
    parent && h("span.parent", link(...parent)),
    h("h1", title),
    beside,
    actions && h("div.row.actions", actions));
}

export function card({title, actions, ...attributes}, ...children) {
  return h("section.card", attributes,
    (title || actions) &&
      h("header", title && h("h2", title), actions && h("div.row.actions", actions)),
    children);
}

export function tabs(items) {
  return h("nav.tabs", {"aria-label": "Sections"}, items.map((item) =>
    item && h("a", {href: item.href, "aria-current": item.is_current ? "page" : null}, item.text)));
}

export function badge(text, tone = "muted") {
  return h("span.badge", {class: tone}, text);
}

// A refused button stays focusable, so that keyboard and touch users can get the reason too.
export function button(text, action, {kind, refusal, ...attributes} = {}) {
  async function onclick(event) {
    const element = event.currentTarget;
    if (refusal || element.ariaBusy) {
      event.preventDefault();
      if (refusal) notify(refusal, "info");
      return;
    }
    element.ariaBusy = "true";
    try {
      await action?.(event);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      notify(error.message, "bad");
    } finally {
      element.ariaBusy = null;
    }
  }
  const refused = refusal && {"aria-disabled": true, title: refusal};
  return h("button", {type: "button", class: kind, onclick, ...attributes, ...refused}, text);
}

export function facts(pairs) {
  return h("dl.facts",
    pairs.map((pair) => pair && [h("dt", pair[0]), h("dd", pair[1] ?? UNKNOWN)]));
}

export function stats(items) {
  return h("div.stats", items.map((item) => item && h("div.stat",
    h("div.stat-name", item.name),
    h("div.stat-value", {class: item.tone}, item.value ?? UNKNOWN),
    item.note && h("div.stat-note", item.note))));
}

// An unknown fraction is an empty bar, because the browser would animate it without end.
export function progress(fraction, label = "Progress") {
  return h("progress", {value: Number.isFinite(fraction) ? fraction : 0, "aria-label": label});
}

export function callout(tone, title, ...children) {
  return h("div.callout", {class: tone}, h("strong", title), h("div", children));
}

export function empty(title, ...children) {
  return h("div.empty", h("strong", title), h("div", children));
}

// Describes the data of a poll, its error, or both. The frame reports a lost connection.
export function loaded({data, error}, describe) {
  if (error?.status === 404) return empty("Not found", error.message);
  if (error?.status === 403) return empty("Not allowed", error.message);
  if (data == null && !error) return h("div.empty", "Loading…");
  if (data == null) return callout("bad", "Cannot load this", error.message);
  const warning = error?.status > 0 && callout("warn", "This is out of date", error.message);
  return [warning, describe(data)];
}
