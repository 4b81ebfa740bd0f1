// A modal question. The browser's <dialog> confines the focus, and returns it afterwards.

import {h, mount, unmount} from "./dom.js";

// Resolves to whether the user agreed. `body` is a description, or a function that returns one.
// It may contain form fields, which must be valid before the user can agree.
export function confirm({title, body, action = "OK", is_destructive = false}) {
  const dialog = document.body.appendChild(document.createElement("dialog"));
  const cancel = () => dialog.close();
  function onsubmit(event) {
    event.preventDefault();
    dialog.close("agreed");
  }
  dialog.ariaLabel = title;
  mount(dialog, () => h("form.stack", {onsubmit},
    h("h2", title),
    h("div.stack", typeof body === "function" ? body() : body),
    h("div.row.actions",
      h("button", {type: "button", onclick: cancel}, "Cancel"),
      h("button.primary", {type: "submit", class: is_destructive && "danger"}, action))));
  dialog.showModal();
  addEventListener("hashchange", cancel);
  return new Promise((resolve) => dialog.addEventListener("close", () => {
    removeEventListener("hashchange", cancel);
    unmount(dialog);
    resolve(dialog.returnValue === "agreed");
  }));
}
