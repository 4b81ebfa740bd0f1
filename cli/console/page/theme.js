// Light or dark: the system's choice, unless the user has chosen the other one.

import {h} from "./dom.js";

const KEY = "weir-theme";
const root = document.documentElement.dataset;

function with_storage(use) {
  try {
    use(localStorage);
  } catch {
    // The browser denies storage, so the choice lasts until the page is closed.
  }
}

function toggle() {
  const other = matchMedia("(prefers-color-scheme: dark)").matches ? "light" : "dark";
  root.theme = root.theme === other ? "" : other;
  with_storage((storage) => storage.setItem(KEY, root.theme));
}

export function restore_theme() {
  with_storage((storage) => (root.theme = storage.getItem(KEY) ?? ""));
}

export function theme_button() {
  const label = "Switch between light and dark";
  return h("button.quiet", {id: "theme", title: label, "aria-label": label, onclick: toggle},
    h("svg", {width: 16, height: 16, fill: "currentColor", "fill-rule": "evenodd"},
      h("path", {d: "M8 1a7 7 0 0 0 0 14A7 7 0 0 0 8 1zm0 1.5a5.5 5.5 0 0 1 0 11z"})));
}
