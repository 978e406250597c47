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
  const plot = svg('svg', {
    role: 'img', height: roomAbove + owners.length * row + roomBelow, 'aria-label': `The owners of ${name} over time`,
  });
  // The hidden names make this as wide as the lanes above it.
  const picture = html('div', { class: 'lanes owners' },
    html('div', { class: 'names', 'aria-hidden': true }, ...drawing.nodes.map((node) => html('div', {}, node))), plot);
  new ResizeObserver(() => drawOwners(plot, drawing, owners, view, row)).observe(picture);
  return [html('section', {}, html('h2', {}, 'The owner of each shard'),
    html('p', {}, 'A row breaks off while its shard has no owner.'), picture)];
}

function drawOwners(plot, drawing, owners, view, row) {
  const width = plot.clientWidth;
  const x = (time) => ((time - view.from) / (view.until - view.from)) * width;
  const y = (shard) => roomAbove + (shard + 0.5) * row;
  const height = row < lowestRowWithText ? row : row - 2;
  const numberEvery = 2 ** Math.ceil(Math.log2(lowestRowWithText / row));
  plot.replaceChildren(...axis(x, view, width, roomAbove + owners.length * row));
  owners.forEach((times, shard) => {
    if (shard % numberEvery === 0) plot.append(svg('text', { class: 'shard', x: -8, y: y(shard) + 4 }, String(shard)));
    for (const { node, from, until } of times) {
      const bar = svg('rect', { x: x(from), y: y(shard) - height / 2, width: Math.max(x(until) - x(from), 1), height },
        svg('title', {}, `${node} owned shard ${shard} for ${length(until - from)}`));
      plot.append(coloured(bar, drawing, node));
      if (row >= lowestRowWithText) writeBetween(plot, 'inside', x(from), x(until), y(shard), node);
    }
  });
}
