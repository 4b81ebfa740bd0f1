// Saves query results and whole records as files.

import {ApiError, path, url} from "./api.js";
import {start_job} from "./job.js";
import {notify} from "./notices.js";

const URL_LIFETIME_MS = 60_000;

function save(name, content) {
  const href = URL.createObjectURL(new Blob([content], {type: "application/octet-stream"}));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFETIME_MS);
}

export async function save_output(job, name) {
  try {
    const response = await fetch(url(path`jobs/${job.id}/output`));
    if (!response.ok) throw new Error((await response.json()).message);
    save(name, await response.blob());
  } catch (error) {
    throw new ApiError(0, `Cannot download ${name}: ${error.message}`);
  }
}

function from_hex(text) {
  return new Uint8Array(text.length / 2)
    .map((_, index) => parseInt(text.slice(2 * index, 2 * index + 2), 16));
}

// `part` is "key" or "value". The record is read again, because a list has only its beginning.
export async function save_record(page, {topic, partition, offset}, part) {
  const job = await start_job(page, "record", {topic, partition, offset}).finished;
  if (job.state === "cancelled") return;
  const [record] = job.items;
  if (!record) return notify(job.error ?? "The topic no longer has this record.", "bad");
  const hex = record[`${part}_hex`];
  const name = `${topic}-${partition}-${offset}-${part}`;
  if (hex == null) save(`${name}.txt`, record[part] ?? "");
  else save(`${name}.bin`, from_hex(hex));
}
