// Addresses of views, such as #/topics/orders?tab=groups. The server never sees them.

export function href(parts, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value != null && value !== "");
  const search = given.length ? `?${new URLSearchParams(given)}` : "";
  return `#/${parts.map(encodeURIComponent).join("/")}${search}`;
}

// Opens a view, also if it is already open.
export function navigate(parts, query) {
  const target = href(parts, query);
  if (location.hash === target) dispatchEvent(new HashChangeEvent("hashchange"));
  else location.hash = target;
}

// Merges `changes` into the address without opening the view again; null removes a key.
export function replace_query(changes) {
  const {parts, query} = current_address();
  history.replaceState(null, "", href(parts, {...query, ...changes}));
}

export function current_address() {
  const [, segments, search] = location.hash.match(/^#?([^?]*)(.*)$/);
  return {
    parts: segments.split("/").filter(Boolean).map(decode),
    query: Object.fromEntries(new URLSearchParams(search)),
  };
}

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;  // A typed address may contain a bare "%".
  }
}

// Returns the values of the pattern's `:name` segments, or null if `parts` do not match it.
export function match(pattern, parts) {
  const segments = pattern.split("/").filter(Boolean);
  if (segments.length !== parts.length) return null;
  const params = {};
  for (const [index, segment] of segments.entries()) {
    if (segment.startsWith(":")) params[segment.slice(1)] = parts[index];
    else if (segment !== parts[index]) return null;
  }
  return params;
}
