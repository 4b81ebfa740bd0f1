// What the user may do. The server decides; the page only avoids requests that it would refuse.

import {get} from "./api.js";

// Loaded before the first view opens.
export const session = {};

export async function load_session() {
  Object.assign(session, await get("session"));
}

// Returns why the user lacks "control", "change", "offsets" or "records", or null.
export function refusal(access) {
  const reason = session.denied?.[access];
  return reason === undefined ? "Your rights are not known yet." : reason;
}
