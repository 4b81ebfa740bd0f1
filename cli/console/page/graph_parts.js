// Builds the graph of a pipeline, and divides a large one into parts that fit a screen. Pure.
// A part consists of paths from left to right, and every node and edge is in at least one part.

// A size is the number of edges or of nodes, whichever is larger.
const UNDIVIDED_SIZE_MAX = 64;
const PART_SIZE = 32;
const PATH_STEPS_MAX = 12;

export function edge_id({kind, component, topic}) {
  return `${kind}\n${component}\n${topic}`;
}

// A topic of dead letters or late records that nothing reads is not a node, but an `outlet` of its
// component.
export function build_graph({components, topics, edges}) {
  const nodes = new Map();
  function node_of(kind, name) {
    const id = `${kind}\n${name}`;
    if (!nodes.has(id)) nodes.set(id, {id, kind, name, inputs: [], outputs: [], outlets: []});
    return nodes.get(id);
  }
  for (const {name} of components) node_of("component", name);
  const entries = new Map(topics.map((topic) => [topic.name, topic]));
  const read = new Set(edges.filter(({kind}) => kind === "reads").map(({topic}) => topic));
  for (const edge of edges) {
    const component = node_of("component", edge.component);
    if (edge.kind !== "writes" && !read.has(edge.topic)) {
      component.outlets.push({id: edge_id(edge), name: edge.topic});
      continue;
    }
    const topic = Object.assign(node_of("topic", edge.topic), entries.get(edge.topic));
    const [from, to] = edge.kind === "reads" ? [topic, component] : [component, topic];
    const arrow = {id: edge_id(edge), from, to};
    from.outputs.push(arrow);
    to.inputs.push(arrow);
  }
  return [...nodes.values()];
}

// The edges that lead to the nodes or away from them, over any number of steps.
export function lineage(nodes) {
  const edges = new Set();
  for (const [side, end] of [["inputs", "from"], ["outputs", "to"]]) {
    const reached = new Set(nodes);
    for (const node of reached) {
      for (const edge of node[side]) {
        edges.add(edge);
        reached.add(edge[end]);
      }
    }
  }
  return edges;
}

// Extends an edge in both directions, preferably by edges that no part has yet.
function add_path(part, first, missing) {
  const add = (edge) => {
    missing.delete(edge);
    part.edges.add(edge);
    part.nodes.add(edge.from).add(edge.to);
  };
  add(first);
  for (const [side, end] of [["inputs", "from"], ["outputs", "to"]]) {
    for (let step = 0, edge = first; step < PATH_STEPS_MAX; step++) {
      const choices = edge[end][side];
      if (choices.length === 0 || choices.some((each) => part.edges.has(each))) break;
      edge = choices.find((each) => missing.has(each)) ?? choices[0];
      add(edge);
    }
  }
}

// Returns [{nodes, edges}] for the lineage of `chosen`. Its first nodes are in the first parts.
export function divide(chosen) {
  const missing = lineage(chosen);
  const is_small = Math.max(missing.size, chosen.length) <= UNDIVIDED_SIZE_MAX;
  const size_max = is_small ? Infinity : PART_SIZE;
  const parts = [];
  function part_with_room() {
    const last = parts.at(-1);
    const is_full = !last || Math.max(last.edges.size, last.nodes.size) >= size_max;
    if (is_full) parts.push({nodes: new Set(), edges: new Set()});
    return parts.at(-1);
  }
  // One path for each node comes first, so that a node with many edges displaces no other.
  for (const node of chosen) {
    const edges = [...node.inputs, ...node.outputs];
    const is_missing = edges.every((edge) => missing.has(edge));
    if (edges.length === 0) part_with_room().nodes.add(node);
    else if (is_missing) add_path(part_with_room(), edges[0], missing);
  }
  for (const edge of missing) {
    const part = parts.find(({nodes, edges}) =>
      nodes.has(edge.from) && nodes.has(edge.to) && edges.size < 1.5 * PART_SIZE);
    add_path(part ?? part_with_room(), edge, missing);
  }
  return parts;
}
