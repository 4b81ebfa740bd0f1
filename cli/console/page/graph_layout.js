// Places a part of the graph in columns from left to right. Pure.
// Nodes take the even columns. An edge has a box in every column that it crosses, so no edge runs
// through a node and no two labels overlap. A box extends `above` and `below` its `y`.

const LABEL = {width: 52, above: 15, below: 15};
const PASSAGE = {width: 0, above: 2, below: 2};
const SPACING = 12;
const BEND = {min: 22, max: 64};
const MARGIN = 16;
const SWEEPS = 6;

// The longest path decides a node's column. An edge that closes a loop points backwards.
function assign_columns(nodes, edges) {
  const columns = new Map();
  function visit(node) {
    if (!columns.has(node)) {
      columns.set(node, -2);
      const inputs = edges.filter((edge) => edge.to === node);
      const first = node.kind === "topic" ? 2 : 0;
      columns.set(node, Math.max(first, ...inputs.map((edge) => visit(edge.from) + 2)));
    }
    return columns.get(node);
  }
  nodes.forEach(visit);
  const first = Math.min(...columns.values());
  return (node) => columns.get(node) - first;
}

function mean_y(boxes, otherwise) {
  return boxes.length ? boxes.reduce((sum, box) => sum + box.y, 0) / boxes.length : otherwise;
}

// Moves each box as near to its `goal` as the order allows. Boxes that would overlap form a block,
// which lies at the mean of their goals.
function place(column) {
  const blocks = [];
  const top = (block) => block.sum / block.boxes.length;
  let offset = 0;
  for (const box of column) {
    box.offset = offset + box.above;
    offset = box.offset + box.below + SPACING;
    let block = {boxes: [box], sum: box.goal - box.offset};
    while (blocks.length && top(blocks.at(-1)) > top(block)) {
      const upper = blocks.pop();
      block = {boxes: [...upper.boxes, ...block.boxes], sum: upper.sum + block.sum};
    }
    blocks.push(block);
  }
  for (const block of blocks) {
    for (const box of block.boxes) box.y = top(block) + box.offset;
  }
}

function align(columns, side) {
  for (const column of columns) {
    for (const box of column) box.goal = mean_y(box[side], box.y);
    place(column.sort((a, b) => a.goal - b.goal));
  }
}

// Arranges connected boxes below `top`, and returns their lower end.
function arrange(boxes, top) {
  const columns = Object.values(Object.groupBy(boxes, (box) => box.column));
  boxes.forEach((box, index) => (box.y = index));
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    align(columns, "left");
    align(columns.toReversed(), "right");
  }
  // From the tallest column outwards there is room for straight edges.
  const heights = columns.map((column) => column.at(-1).offset);
  const tallest = heights.indexOf(Math.max(...heights));
  align(columns.slice(tallest + 1), "left");
  const shift = top - Math.min(...boxes.map((box) => box.y - box.above));
  for (const box of boxes) box.y = Math.round(box.y + shift);
  return Math.max(...boxes.map((box) => box.y + box.below));
}

function connected_groups(boxes) {
  const seen = new Set();
  function collect(box) {
    if (seen.has(box)) return [];
    seen.add(box);
    return [box, ...[...box.left, ...box.right].flatMap(collect)];
  }
  return boxes.map(collect).filter((group) => group.length > 0);
}

// Gives all boxes of a column the same width, and returns the width of the drawing.
function spread(boxes, width_available) {
  const columns = Object.values(Object.groupBy(boxes, (box) => box.column));
  const widths = columns.map((column) => Math.max(...column.map((box) => box.width)));
  const spare = widths.reduce((rest, width) => rest - width, width_available - 2 * MARGIN);
  const share = Math.floor(spare / Math.max(1, columns.length - 1));
  const bend = Math.max(BEND.min, Math.min(BEND.max, share));
  let x = MARGIN;
  columns.forEach((column, index) => {
    for (const box of column) Object.assign(box, {x, width: widths[index]});
    x += widths[index] + bend;
  });
  return x - bend + MARGIN;
}

function make_box(size, column) {
  return {...size, column, left: [], right: []};
}

function route(edge, from, to) {
  const is_backwards = from.column > to.column;
  const [start, end] = is_backwards ? [to, from] : [from, to];
  const chain = [start];
  for (let column = start.column + 1; column <= end.column; column++) {
    const size = column === end.column - 1 ? LABEL : PASSAGE;
    const box = column === end.column ? end : make_box(size, column);
    chain.at(-1).right.push(box);
    box.left.push(chain.at(-1));
    chain.push(box);
  }
  return {edge, chain, is_backwards, label: chain.at(-2)};
}

// `size_of(node)` returns {width, above, below}.
export function lay_out(part, size_of, width_available) {
  const [nodes, edges] = [[...part.nodes], [...part.edges]];
  const column_of = assign_columns(nodes, edges);
  const boxes = new Map(nodes.map((node) => [node, make_box(size_of(node), column_of(node))]));
  const routes = edges.map((edge) => route(edge, boxes.get(edge.from), boxes.get(edge.to)));
  const groups = connected_groups([...boxes.values()]);
  const height = groups.reduce((top, group) => arrange(group, top) + MARGIN, MARGIN);
  return {boxes, routes, height, width: spread(groups.flat(), width_available)};
}
