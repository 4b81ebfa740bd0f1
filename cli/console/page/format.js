// Numbers and times as text. A value that is not known is a dash, never a zero.

export const UNKNOWN = "–";

export const compare_names = new Intl.Collator("en", {numeric: true}).compare;

function known(format) {
  return (value) => (value == null || Number.isNaN(value) ? UNKNOWN : format(value));
}

function scaled(value, step, units) {
  let unit = 0;
  for (; Math.abs(value) >= 999.5 && unit < units.length - 1; unit++) value /= step;
  return Number(value.toFixed(Math.abs(value) < 100 ? 1 : 0)) + units[unit];
}

// Every digit, also of an ExactNumber: 1,234,567.
export const count = known((value) =>
  String(value).replace(/\d+/, (digits) => digits.replace(/\B(?=(\d{3})+$)/g, ",")));

export const compact = known((value) => scaled(Number(value), 1000, ["", "k", "M", "G", "T"]));

export const rate = known((value) => (value > 0 && value < 0.1 ? "<0.1/s" : `${compact(value)}/s`));

export const bytes = known((value) =>
  scaled(Number(value), 1024, [" B", " KiB", " MiB", " GiB", " TiB", " PiB"]));

export const duration = known((ms) => {
  if (ms > 0 && ms < 1) return "<1 ms";
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))} s`;
  const [seconds, minutes, hours] = [1000, 60_000, 3_600_000].map((unit) => Math.floor(ms / unit));
  if (seconds < 60) return `${seconds} s`;
  if (minutes < 60) return `${minutes} min` + (seconds % 60 ? ` ${seconds % 60} s` : "");
  if (hours < 48) return `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} d ${hours % 24} h`;
});

// Pass the server's time where an answer has it, because the browser's clock may differ.
export function ago(time_ms, now_ms = Date.now()) {
  if (time_ms == null) return UNKNOWN;
  const seconds = Math.floor((now_ms - time_ms) / 1000);
  return seconds < 1 ? "just now" : `${duration(seconds * 1000)} ago`;
}

// In UTC, as in Weir's log: 2026-03-02 09:14:07.120Z.
export const timestamp = known((time_ms) => {
  const date = new Date(Number(time_ms));
  return Number.isNaN(date.getTime()) ? String(time_ms) : date.toISOString().replace("T", " ");
});

export const time_of_day = known((time_ms) => `${timestamp(time_ms).slice(11, 19)} UTC`);

export function plural(number, noun, nouns = `${noun}s`) {
  return `${count(number)} ${Number(number) === 1 ? noun : nouns}`;
}

// Cuts the middle, because names often differ only at their end.
export function shorten(text, length_max) {
  if (text.length <= length_max) return text;
  const head = Math.floor(length_max / 3);
  return `${text.slice(0, head)}…${text.slice(head + 1 - length_max)}`;
}
