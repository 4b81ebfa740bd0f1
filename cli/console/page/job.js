// Starts a job on the server, collects its items, and cancels it when its view closes.

import {ApiError, path, send} from "./api.js";
import {h, redraw} from "./dom.js";
import {plural, shorten} from "./format.js";
import {button, callout, progress} from "./widgets.js";

const PAUSE_MS_MIN = 40;
const PAUSE_MS_MAX = 1000;
const MESSAGE_LENGTH_MAX = 1000;
const EXPIRED = "Weir no longer has this job: it restarted, or the page was inactive. Try again.";

// Has the fields of the job's status. `state` may also be "cancelled".
class Job {
  state = "running";
  items = [];
  messages = [];
  elapsed_ms = 0;
  #started_ms = performance.now();
  #is_released = false;

  constructor(kind, body, options) {
    this.finished = this.#run(kind, body, options);
  }

  get is_running() {
    return this.state === "running";
  }

  cancel = () => {
    if (this.is_running) this.state = "cancelled";
    if (!this.id || this.#is_released) return;
    this.#is_released = true;
    // If this request fails, the job expires.
    send("DELETE", path`jobs/${this.id}`, undefined, {keepalive: true}).catch(() => {});
  };

  async #run(kind, body, {on_items, on_done, pause_ms}) {
    on_items ??= (items) => (this.items = this.items.concat(items));
    try {
      let status = await send("POST", `jobs/${kind}`, body);
      this.id = status.id;
      while (this.is_running) {
        const {items = [], ...fields} = status;
        const elapsed_ms = performance.now() - this.#started_ms;
        Object.assign(this, {waiting: null, elapsed_ms}, fields);
        if (items.length > 0) on_items(items, this);
        redraw();
        if (this.is_running) status = await this.#poll(pause_ms?.(items) ?? PAUSE_MS_MAX);
      }
      if (this.state === "done") await on_done?.(this);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (this.state !== "cancelled") Object.assign(this, {state: "failed", error: error.message});
    }
    if (this.state === "expired") this.error ??= EXPIRED;
    this.cancel();
    redraw();
    return this;
  }

  // This continues in a hidden tab, because a job without polls expires.
  async #poll(pause_ms_max) {
    const pause_ms = Math.min(PAUSE_MS_MIN + this.elapsed_ms / 4, pause_ms_max);
    if (!this.more) await new Promise((resolve) => setTimeout(resolve, pause_ms));
    if (!this.is_running) return {};
    try {
      return await send("GET", path`jobs/${this.id}?cursor=${this.cursor}`);
    } catch (error) {
      // The job survives a short outage.
      if (error.status === 0) return {more: false, waiting: error.message};
      throw error;
    }
  }
}

// `on_items(items, job)` replaces the collection in `job.items`. `on_done(job)` runs while the
// server still has the result. `pause_ms(items)` returns the longest pause after an answer.
// `job.finished` resolves to the job.
export function start_job(page, kind, body, options = {}) {
  const job = new Job(kind, body, options);
  // A weak reference, so that an open view does not keep all its earlier results.
  const reference = new WeakRef(job);
  page.on_close(() => reference.deref()?.cancel());
  return job;
}

export function job_progress(job) {
  return job?.is_running && h("div.row.job-progress",
    progress(Number(job.progress?.done)),
    h("span.muted", `${plural(job.progress?.records ?? 0, "record")} read`),
    button("Cancel", job.cancel, {kind: "small"}));
}

export function job_problems(job, title = "Cannot read the records") {
  const paragraph = (text) => h("p.lines", {role: "alert"}, shorten(text, MESSAGE_LENGTH_MAX));
  return job && [
    job.error && callout("bad", title, paragraph(job.error)),
    job.is_running && job.waiting && callout("warn", "Waiting", job.waiting),
    job.state === "cancelled" && callout("muted", "Cancelled"),
    job.messages.length > 0 && callout("warn", plural(job.messages.length, "warning"),
      job.messages.map(paragraph)),
  ];
}

export function job_status(job, title) {
  return [job_progress(job), job_problems(job, title)];
}
