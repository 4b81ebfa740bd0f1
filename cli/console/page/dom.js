// Describes elements with h() and changes the DOM in place to match, so that focus, selection and
// scroll positions survive an update. Text only ever becomes a text node or an attribute value.

const SVG = "http://www.w3.org/2000/svg";
const PROPERTIES = new Set(["value", "checked"]);
const roots = new Map();
let is_scheduled = false;

class Description {
  constructor(selector, attributes, children) {
    const [tag, ...classes] = selector.split(".");
    if (attributes.class) classes.push(attributes.class);
    this.tag = tag;
    this.attributes = classes.length ? {...attributes, class: classes.join(" ")} : attributes;
    this.children = children;
  }
}

export function h(selector, ...rest) {
  const attributes = rest[0]?.constructor === Object ? rest.shift() : {};
  return new Description(selector, attributes, rest);
}

// Keeps the children of `element` equal to what `describe` returns.
export function mount(element, describe) {
  roots.set(element, describe);
  update_children(element, [describe()]);
}

export function unmount(element) {
  roots.delete(element);
  element.remove();
}

export function redraw() {
  if (is_scheduled) return;
  is_scheduled = true;
  queueMicrotask(() => {
    is_scheduled = false;
    for (const [element, describe] of roots) update_children(element, [describe()]);
  });
}

// A child without a key is identified by its position. Skipped children count, so an element that
// comes and goes does not displace its siblings.
function identify(children, prefix, identified) {
  children.forEach((child, index) => {
    if (child == null || child === false || child === "") return;
    if (Array.isArray(child)) {
      identify(child, `${prefix}${index}.`, identified);
    } else if (child instanceof Description) {
      const {key} = child.attributes;
      const by_key = key != null && `${prefix}${child.tag}=${key}`;
      const is_unique = by_key && !identified.has(by_key);
      identified.set(is_unique ? by_key : prefix + index + child.tag, child);
    } else {
      identified.set(prefix + index, String(child));
    }
  });
  return identified;
}

function update_children(parent, children) {
  const wanted = identify(children, "", new Map());
  const nodes = (parent.weir_children ??= new Map());
  for (const [id, node] of nodes) {
    if (wanted.has(id)) continue;
    nodes.delete(id);
    node.remove();
  }
  let next = parent.firstChild;
  for (const [id, child] of wanted) {
    if (!nodes.has(id)) nodes.set(id, create(parent, child));
    const node = nodes.get(id);
    update(node, child);
    if (node === next) next = next.nextSibling;
    else if (node.isConnected && parent.moveBefore) parent.moveBefore(node, next);  // keeps focus
    else parent.insertBefore(node, next);
  }
}

function create(parent, child) {
  if (typeof child === "string") return document.createTextNode("");
  const is_svg = child.tag === "svg" || parent.namespaceURI === SVG;
  const element =
    is_svg ? document.createElementNS(SVG, child.tag) : document.createElement(child.tag);
  if (child.attributes.oncreate) queueMicrotask(() => child.attributes.oncreate(element));
  return element;
}

function update(node, child) {
  const previous = node.weir_description;
  if (previous === child) return;
  node.weir_description = child;
  if (typeof child === "string") {
    node.data = child;
    return;
  }
  // The options of a select must exist before its value is set.
  update_children(node, child.children);
  const before = previous?.attributes ?? {};
  for (const name in before) {
    if (!(name in child.attributes)) set_attribute(node, name, null);
  }
  for (const name in child.attributes) {
    const value = child.attributes[name];
    if (value !== before[name]) set_attribute(node, name, value);
  }
}

function set_attribute(element, name, value) {
  if (name === "key" || name === "oncreate") return;
  if (name.startsWith("on")) {
    element.addEventListener(name.slice(2), dispatch);
  } else if (PROPERTIES.has(name) && element.matches("input, textarea, select")) {
    if (element[name] !== value) element[name] = value ?? "";
  } else if (typeof value === "boolean" && !/^(aria-|spellcheck)/.test(name)) {
    element.toggleAttribute(name, value);
  } else if (value == null) {
    element.removeAttribute(name);
  } else {
    element.setAttribute(name, value);
  }
}

function dispatch(event) {
  const handler = event.currentTarget.weir_description.attributes[`on${event.type}`];
  if (!handler) return;
  const result = handler(event);
  redraw();
  if (result instanceof Promise) result.finally(redraw);
}
