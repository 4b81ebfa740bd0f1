// The lifetime of one open view. Its polls wait while the tab is hidden, and end with the view.

import {ApiError, get} from "./api.js";
import {redraw} from "./dom.js";

const POLL_INTERVAL_MS = 2000;

function until_visible() {
  return new Promise((resolve) => {
    if (document.hidden) document.addEventListener("visibilitychange", resolve, {once: true});
    else resolve();
  });
}

// The last answer of a route. After an error, `data` keeps the answer before it.
export class Resource {
  data = null;
  error = null;
  #read;
  #started = 0;
  #applied = 0;

  // `source` is a path, or an async function that returns the data.
  constructor(source) {
    this.#read = typeof source === "function" ? source : () => get(source);
  }

  refresh = async () => {
    const number = ++this.#started;
    let outcome;
    try {
      outcome = {data: await this.#read(), error: null};
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      outcome = {error};
    }
    if (number < this.#applied) return;  // A later request has overtaken this one.
    this.#applied = number;
    Object.assign(this, outcome);
    redraw();
  };
}

export class Page {
  is_open = true;
  #closers = [];

  constructor(params = {}, query = {}) {
    this.params = params;
    this.query = query;
  }

  title(text) {
    document.title = `${text} · Weir`;
  }

  // Runs `step` now, and again after each pause until it returns false. Runs never overlap.
  // `interval_ms` may be a function.
  async every(interval_ms, step) {
    while (this.is_open) {
      const result = await step();
      redraw();
      if (result === false) return;
      const pause_ms = typeof interval_ms === "function" ? interval_ms() : interval_ms;
      await new Promise((resolve) => setTimeout(resolve, pause_ms));
      await until_visible();
    }
  }

  poll(source, interval_ms = POLL_INTERVAL_MS) {
    const resource = new Resource(source);
    this.every(interval_ms, resource.refresh);
    return resource;
  }

  // Reads once, and retries while the error is temporary.
  load(source) {
    const resource = new Resource(source);
    this.every(POLL_INTERVAL_MS, async () => {
      await resource.refresh();
      return resource.error?.status === 0 || resource.error?.status >= 500;
    });
    return resource;
  }

  on_close(closer) {
    if (this.is_open) this.#closers.push(closer);
    else closer();
  }

  close() {
    this.is_open = false;
    for (const closer of this.#closers.splice(0)) closer();
  }
}
