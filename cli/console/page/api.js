// Requests to the REST API. Its root is the parent of the page's folder, also behind a proxy.

import {redraw} from "./dom.js";
import {parse, stringify} from "./json.js";

// Without the login that the address may contain, which fetch() rejects.
const ROOT = new URL("..", location.origin + location.pathname);
const OVERDUE_MS = 4000;
const READ_TIMEOUT_MS = 20_000;
const CHANGE_TIMEOUT_MS = 100_000;

// `lost_at` is the time of the first unanswered request, or null while Weir answers.
// `overdue` has the reads that take unusually long.
export const connection = {lost_at: null, overdue: new Set()};

// The status is 0 if Weir did not answer.
export class ApiError extends Error {
  constructor(status, message, body = null) {
    super(message);
    this.status = status;
    this.body = body;
  }
}

// A template tag that encodes each value as one segment or one query value.
export function path(texts, ...values) {
  return String.raw({raw: texts}, ...values.map(encodeURIComponent));
}

export function url(target) {
  return ROOT.href + target.replace(/^\//, "");
}

export function get(target) {
  return send("GET", target);
}

// `options` go to fetch(), for example {keepalive: true}.
export async function send(method, target, body, options = {}) {
  const signal = AbortSignal.timeout(method === "GET" ? READ_TIMEOUT_MS : CHANGE_TIMEOUT_MS);
  const headers = {Accept: "application/json"};
  if (body !== undefined) headers["Content-Type"] = "application/json";
  const request = {method, headers, body: stringify(body), cache: "no-store", signal, ...options};
  const sent_ms = Date.now();
  const timer = method === "GET" && setTimeout(() => {
    connection.overdue.add(request);
    redraw();
  }, OVERDUE_MS);
  let response, text;
  try {
    response = await fetch(url(target), request);
    text = await response.text();
  } catch {
    throw unanswered(method, sent_ms);
  } finally {
    clearTimeout(timer);
    if (connection.overdue.delete(request)) redraw();
  }
  return read_answer(method, response, text);
}

function unanswered(method, since_ms = Date.now()) {
  connection.lost_at ??= since_ms;
  const doubt = method === "GET" ? "" : " The request may still take effect.";
  return new ApiError(0, `Weir does not answer.${doubt}`);
}

function read_answer(method, {ok, status}, text) {
  let body = null;
  try {
    if (text) body = parse(text);
  } catch {
    if (ok) throw new ApiError(status, "The answer is not JSON. If a proxy needs a login, reload.");
  }
  const is_from_proxy = status >= 502 && body === null;
  if (is_from_proxy) throw unanswered(method);
  connection.lost_at = null;
  if (!ok) throw new ApiError(status, body?.message ?? `HTTP status ${status}`, body);
  return body;
}
