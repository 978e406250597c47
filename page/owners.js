// Draws who owned what: a row for each shard of a set, in the colours of its owners.

const tallestRow = 20;
const lowestRowWithText = 14;
const roomForRows = 480;  // Rows get lower to fit, down to 2 pixels.

// Hosts that follow each other get hues that are far apart.
function coloured(element, drawing, node) {
  element.style.fill = `oklch(var(--shade) 0.11 ${250 + 137.5 * drawing.nodes.indexOf(node)})`;
  return element;
}

function ownerRows(drawing, { name, owners }, view) {
  const row = Math.max(2, Math.min(tallestRow, Math.floor(roomForRows / owners.length)));
  const height = roomAbove + owners.length * row + roomBelow;
  // The hidden names make this as wide as the lanes above it.
  const picture = html('div', { class: 'lanes owners' },
    html('div', { class: 'names', 'aria-hidden': true }, drawing.nodes.map((node) => html('div', {}, node))),
    plot({ role: 'img', height, 'aria-label': `The owners of ${name} over time` },
      (width) => drawOwners(width, drawing, owners, view, row)));
  return html('section', { 'data-key': 'owners' }, html('h2', {}, 'The owner of each shard'),
    html('p', {}, 'A row breaks off while its shard has no owner.'), picture);
}

function drawOwners(width, drawing, owners, view, row) {
  const x = (time) => ((time - view.from) / (view.until - view.from)) * width;
  const y = (shard) => roomAbove + (shard + 0.5) * row;
  const height = row < lowestRowWithText ? row : row - 2;
  const numberEvery = 2 ** Math.ceil(Math.log2(lowestRowWithText / row));
  const bar = (shard, { node, from, until }) => [
    coloured(svg('rect', { x: x(from), y: y(shard) - height / 2, width: Math.max(x(until) - x(from), 1), height },
      svg('title', {}, `${node} owned shard ${shard} for ${length(until - from)}`)), drawing, node),
    row >= lowestRowWithText && textBetween('inside', x(from), x(until), y(shard), node),
  ];
  return present([axis(x, view, width, roomAbove + owners.length * row), owners.map((times, shard) => [
    shard % numberEvery === 0 && svg('text', { class: 'shard', x: -8, y: y(shard) + 4 }, String(shard)),
    times.map((time) => bar(shard, time)),
  ])]);
}
