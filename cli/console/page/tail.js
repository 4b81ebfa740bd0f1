// The newest records of a topic, kept current by a job that runs only while the tab is visible.

import {read_change} from "./change.js";
import {start_job} from "./job.js";

export const ENTRIES_MAX = 50;
const SAMPLE_ENTRIES_MAX = 20;
const INITIAL_RECORDS_MAX = 500;
const RETRY_INTERVAL_MS = 5000;
const PAUSE_MS = 2000;
const PAUSE_MS_PER_ROW = 60;

// Drawing rows is most of the page's CPU time, so a busy topic is polled less often.
function pause_ms(records) {
  return PAUSE_MS + Math.min(records.length, ENTRIES_MAX) * PAUSE_MS_PER_ROW;
}

export class Tail {
  entries = [];  // {record}, the newest first
  job = null;    // null while nothing is read
  is_paused = false;
  #page;
  #source;
  #partitions;
  #arrivals;

  // `source()` returns the `topic`, its `partitions` with their ends, and the chosen `partition`.
  constructor(page, source) {
    this.#page = page;
    this.#source = source;
    document.addEventListener("visibilitychange", this.restart);
    page.on_close(() => document.removeEventListener("visibilitychange", this.restart));
    page.every(RETRY_INTERVAL_MS, () => {
      if (!this.job?.is_running) this.restart();
    });
  }

  restart = () => {
    this.job?.cancel();
    this.job = null;
    if (this.is_paused || document.hidden) return;
    const {topic, partition, partitions} = this.#source();
    const share = Math.ceil(INITIAL_RECORDS_MAX / (partition == null ? partitions.length : 1));
    const body = {topic, partition, last: Math.min(share, ENTRIES_MAX), follow: true};
    this.#partitions =
      new Map(partitions.map((each) => [each.partition, {end: each.end, rank: 0}]));
    this.#arrivals = 0;
    this.job = start_job(this.#page, "records", body, {on_items: this.#add, pause_ms});
  };

  // Existing records are merged by time, but stay in the order of their partition. Later records
  // go on top whatever their timestamps, which may be old, as after a replay.
  #entry(record) {
    const partition = this.#partitions.get(record.partition);
    const arrival = ++this.#arrivals;
    if (!(record.offset < partition?.end)) return {record, arrival, rank: Number.MAX_VALUE};
    partition.rank = Math.max(partition.rank, record.timestamp);
    return {record, arrival, rank: partition.rank};
  }

  #add = (records, job) => {
    const kept = this.#arrivals > 0 ? this.entries : [];
    const all = [...kept, ...records.map((record) => this.#entry(record))]
      .sort((a, b) => b.rank - a.rank || b.arrival - a.arrival);
    this.entries = all.slice(0, job.skipped ? SAMPLE_ENTRIES_MAX : ENTRIES_MAX);
    for (const [index, entry] of this.entries.entries()) {
      entry.change ??= change_since(entry.record, job.skipped ? [] : all.slice(index + 1));
    }
  };
}

// An update without an old row is compared with the previous record of its key, if that was read.
function change_since(record, earlier) {
  const change = read_change(record);
  if (change.op !== "u" || change.before || !record.key || record.key_size) return change;
  const previous = earlier.map((entry) => entry.record)
    .find(({key, partition}) => key === record.key && partition === record.partition);
  const {op, after} = previous ? read_change(previous) : {};
  return op && after ? {...change, before: after, before_offset: previous.offset} : change;
}
