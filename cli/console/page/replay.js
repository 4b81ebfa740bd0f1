// Replays dead letters: a dry run, a question that shows its counts, and the replay itself.

import {confirm} from "./dialog.js";
import {h} from "./dom.js";
import {count, plural} from "./format.js";
import {job_progress, job_problems, start_job} from "./job.js";
import {notify} from "./notices.js";
import {Page} from "./page.js";
import {callout} from "./widgets.js";

const REMARKS = {
  replayed_before: "skipped: already replayed",
  without_origin: "skipped: no header names the original topic",
  incomplete: "skipped: the value was truncated",
  rows: "skipped: rows of a view return when their data is repaired",
  outdated: "skipped: the topic has a later change of the same row",
  reordered: "placed after a later record with the same key",
};

function counts(result) {
  return h("ul.counts",
    Object.entries(result.to).map(([topic, records]) =>
      h("li", `${plural(records, "record")} to `, h("strong", topic))),
    Object.entries(REMARKS).map(([field, remark]) =>
      result[field] > 0 && h("li", `${count(result[field])} ${remark}`)));
}

function preview({error, items: [result]}) {
  if (error) return callout("bad", "Cannot replay to the original topics", error);
  return [result.replayed === 0 && h("p", "No record would be sent."), counts(result)];
}

// Resolves to further fields of the request, or to null if the user declines.
async function ask(topic, dry_run) {
  let to;
  const is_agreed = await confirm({
    title: `Replay dead letters of ${topic}?`,
    action: "Replay",
    body: () => [
      to ? h("p", "The letters go to ", h("strong", to), " and count as replayed.")
         : preview(dry_run),
      h("p.muted", "Every reader of the target topic receives the records. Fix the cause first, " +
        "or they become dead letters again."),
      h("label.field", "Send to another topic instead", h("input", {
        name: "to", pattern: "[\\w.\\-]{1,249}", title: "A topic name", autocomplete: "off",
        required: Boolean(dry_run.error),
        oninput: (event) => (to = event.target.value || undefined),
      })),
    ],
  });
  return is_agreed ? {to} : null;
}

function outcome({items: [result]}) {
  return `Replayed ${plural(result.replayed, "record")}`;
}

function notify_end(topic, job) {
  if (job.state === "done") {
    notify(`${outcome(job)} of ${topic}.`, job.items[0].replayed > 0 ? "good" : "warn");
  } else {
    notify(job.error ?? "The replay was cancelled. Some records may have been sent.", "bad");
  }
}

export class Replay {
  #page;
  #on_end;
  #job = null;
  #is_dry_run = true;

  constructor(page, on_end) {
    this.#page = page;
    this.#on_end = on_end;
  }

  get refusal() {
    return this.#job?.is_running ? "Wait for the replay that is running." : null;
  }

  // `selection` is the body of POST /jobs/replay.
  async run(selection) {
    this.#is_dry_run = true;
    this.#job = start_job(this.#page, "replay", {...selection, dry_run: true});
    const dry_run = await this.#job.finished;
    const choice = dry_run.state !== "cancelled" && await ask(selection.topic, dry_run);
    if (!choice) return;
    this.#is_dry_run = false;
    // The replay continues when the user opens another view.
    this.#job = start_job(new Page(), "replay", {...selection, ...choice});
    const job = await this.#job.finished;
    notify_end(selection.topic, job);
    if (this.#page.is_open) this.#on_end();
  }

  describe() {
    const job = this.#job;
    const title = this.#is_dry_run ? "Checking the dead letters" : "Replaying";
    if (job?.is_running) return callout("info", title, job_progress(job));
    if (this.#is_dry_run) return null;
    const [result] = job.items;
    return [
      job_problems(job, "The replay failed"),
      result && callout(result.replayed > 0 ? "good" : "warn", outcome(job), counts(result)),
    ];
  }
}
