// Draws who led: a lane for each node. Its line breaks off while the node is away, and is thick while the node leads.

const laneHeight = 28;
const roomAbove = 22; // For the lengths of gaps.
const roomBelow = 24; // For the axis.
const narrowestSign = 9; // Where signs have less room, they are drawn as strokes.
const workersLane = 'all workers'; // They share one. No name of a node has a blank.

const ticks = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((count) => count * millisecond),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * second),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * minute),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((count) => count * day),
];

// `view` has the times `from` and `until`. Its axis counts from `zero`, or shows the time of day without one.
function lanes(drawing, election, view) {
  const height = roomAbove + drawing.nodes.length * laneHeight + roomBelow;
  const words = `The leaders of ${election.name} over time, as the list of changes has them`;
  const plot = svg('svg', { role: 'img', height, 'aria-label': words });
  const picture = html('div', { class: 'lanes' },
    html('div', { class: 'names' }, ...drawing.nodes.map((node) => html('div', { title: node }, node))), plot);
  const drawn = { drawing, election, view };
  const draw = () => drawLanes(plot, drawn.drawing, drawn.election, drawn.view);
  new ResizeObserver(draw).observe(picture);
  // The same with new times.
  picture.move = (next) => { Object.assign(drawn, next); draw(); };
  return picture;
}

// What the marks of the lanes mean. Only a change that is shown up close has dots.
function legend({ isLive, away }, { isSet, owners, gaps, led }, view) {
  const box = (kind, height) => svg('rect', { class: kind, y: 8 - height / 2, width: 20, height });
  const hasShards = isSet || owners;
  const marks = [
    [box('leads', 12), hasShards ? 'owns that many shards' : 'leads'],
    [box('lives', 2), hasShards ? 'owns none' : 'does not lead'],
    [box('gap', 16), hasShards ? 'shards without an owner' : isLive ? 'no leader' : 'failover or hand-over'],
    [sign({ text: '' }, 10, 8), isLive ? 'lost the lead by a fault' : 'fault'],
  ];
  // Shorter times are only the rounding of two clocks.
  const outlasts = (gone) => led.some(({ node, from, until }) =>
    node === gone.node && from < gone.from && until > gone.from + 20 * millisecond);
  const pale = svg('g', {}, box('leads', 12), box('believed', 12));
  if (away.some(outlasts)) marks.push([pale, 'is out of reach, but still counts as the leader']);
  if (gaps.some(({ kind }) => kind === 'two')) marks.push([box('two', 16), 'two leaders']);
  const dot = svg('circle', { class: 'told', cx: 10, cy: 8, r: 4 });
  if (view.told?.length > 0) marks.push([dot, isLive ? 'votes for the new leader' : 'learns of the new leader']);
  return html('ul', { class: 'legend', 'aria-label': 'Legend' }, ...marks.map(([mark, text]) =>
    html('li', {}, svg('svg', { width: 20, height: 16, 'aria-hidden': true }, mark), text)));
}

function drawLanes(plot, drawing, election, view) {
  const width = plot.clientWidth;
  const bottom = roomAbove + drawing.nodes.length * laneHeight;
  const x = (time) => Math.min(Math.max((time - view.from) / (view.until - view.from), 0), 1) * width;
  const laneOf = (node) => drawing.nodes.indexOf(drawing.nodes.includes(node) ? node : workersLane);
  const y = (node) => roomAbove + (laneOf(node) + 0.5) * laneHeight;
  const inView = ({ from, until }) => from < view.until && until > view.from;
  const bar = (kind, height, { node, from, until }, title) => svg('rect', {
    class: kind, x: x(from), y: y(node) - height / 2, width: Math.max(x(until) - x(from), 1), height,
  }, svg('title', {}, title));

  const away = drawing.away.filter(inView);
  // A thin line says that its node does not lead, so it begins only where the changes of leader are known.
  const known = { ...view, from: Math.max(view.from, election.since ?? 0) };
  const led = election.led.filter(inView);
  const gaps = election.gaps.filter(inView);
  const marks = drawing.marks.filter((mark) => laneOf(mark.node) >= 0 &&
    (mark.election ?? election.name) === election.name && mark.at >= view.from && mark.at <= view.until);
  plot.replaceChildren(
    ...axis(x, view, width, bottom),
    ...gaps.map((gap) => svg('rect', {
      class: gap.kind,
      x: x(gap.from),
      y: roomAbove,
      width: Math.max(x(gap.until) - x(gap.from), 2),
      height: bottom - roomAbove,
    }, svg('title', {}, words(gap)))),
    ...drawing.nodes.flatMap((node) => lives(node, away, known)).map((time) => bar('lives', 2, time, time.node)),
    ...led.map((time) => bar(time.shards ? 'leads shares' : 'leads', 16, time, ledText(time)))
      .map((each, index) => (election.owners ? coloured(each, drawing, led[index].node) : each)),
    // It is away, and its last deadline runs on.
    ...away.flatMap((gone) => led.filter(({ node, from, until }) =>
      node === gone.node && from < gone.from && until > gone.from).map(({ node, until }) =>
      bar('believed', 16, { node, from: gone.from, until: Math.min(until, gone.until) },
        `the last deadline of ${node} ends here`))),
    ...marks.map((mark) => sign(mark, x(mark.at), y(mark.node), marks.length * narrowestSign > width)),
    ...(view.told ?? []).map(({ node, at }) => svg('circle', { class: 'told', cx: x(at), cy: y(node), r: 4 },
      svg('title', {}, `${node} ${view.word ?? 'knows'}`))),
  );
  const text = view.told ? words : lengthOf;
  label(plot, width, gaps.map((gap) => ({
    at: (x(gap.from) + x(gap.until)) / 2, text: text(gap), size: gap.until - gap.from,
  })));
  for (const { node, from, until, shards, workers } of led) {
    const share = workers ? `${shards} on ${amount(workers, 'worker')}` : String(shards);
    if (shards) writeBetween(plot, 'inside', x(from), x(until), y(node), share);
    const isNamed = !shards && !view.told && drawing.nodes[laneOf(node)] === workersLane;
    if (isNamed) writeBetween(plot, 'inside', x(from), x(until), y(node), node);
  }
  if (view.told) explain(plot, x, y, led.filter(({ shards }) => !shards), away, view);
}

const lengthOf = ({ from, until, inexact, isBound }) =>
  (isBound ? 'up to ' : inexact ? '≈ ' : '') + length(until - from);
const words = (gap) => (gap.name ? `${gap.name} took ${lengthOf(gap)}` :
  `${gap.kind === 'two' ? 'two leaders' : gap.lack ?? 'no leader'} for ${lengthOf(gap)}`);
const ledText = ({ node, token, shards, workers }) => (!shards ? `${node} led${token ? ` with token ${token}` : ''}` :
  `${workers ? amount(workers, 'worker') : node} owned ${amount(shards, 'shard')}`);

// Unless there is no room.
function writeBetween(plot, kind, left, right, height, text) {
  const element = svg('text', { class: kind, x: (left + right) / 2, y: height + 4 }, text);
  plot.append(element);
  if (element.getComputedTextLength() + 8 > right - left) element.remove();
}

// When the node is not away.
function lives(node, away, view) {
  const ends = away.filter((gone) => gone.node === node).flatMap(({ from, until }) => [from, until]);
  const times = [view.from, ...ends, view.until];
  return times.flatMap((from, index) => {
    const until = times[index + 1];
    return index % 2 === 0 && from < until ? [{ node, from, until }] : [];
  });
}

// Up close, words say what the colours mean.
function explain(plot, x, y, led, away, { told, word = 'knows' }) {
  const write = (kind, from, until, height, text) => writeBetween(plot, kind, x(from), x(until), height, text);
  for (const { node, at } of told) {
    if (led.some((time) => time.node === node)) continue;
    plot.append(svg('text', { class: 'beside', x: x(at) + 8, y: y(node) + 4 }, word));
  }
  for (const { node, from, until } of led) {
    const gone = away.find((time) => time.node === node && time.from > from && time.from < until);
    write('inside', from, gone ? gone.from : until, y(node), 'leads');
    if (gone) write('word', gone.from, until, y(node), 'its deadline');
  }
}

function sign({ text }, x, y, isStroke) {
  const path = isStroke ? `M${x},${y - 9}v18` : `M${x - 5},${y - 5}l10,10m0,-10l-10,10`;
  return svg('path', { class: 'mark', d: path }, svg('title', {}, text));
}

// The largest come first, and what would touch another one is left out.
function label(plot, width, labels) {
  const taken = [];
  for (const { at, text } of labels.sort((a, b) => b.size - a.size)) {
    const element = svg('text', { y: roomAbove - 8, class: 'length' }, text);
    plot.append(element);
    const half = element.getComputedTextLength() / 2;
    const middle = Math.min(Math.max(at, half), width - half);
    element.setAttribute('x', middle);
    if (taken.some(([from, until]) => middle - half < until + 6 && middle + half > from - 6)) element.remove();
    else taken.push([middle - half, middle + half]);
  }
}

function axis(x, view, width, bottom) {
  const step = ticks.find((each) => (each / (view.until - view.from)) * width > 60) ?? ticks.at(-1);
  // Days begin at midnight where the reader is.
  const zero = view.zero ?? new Date(view.from / millisecond).getTimezoneOffset() * minute;
  const part = step < day ? [11, step < minute ? 19 : 16] : [0, 10];  // The time of day, or the day.
  const lines = [];
  for (let time = zero + Math.ceil((view.from - zero) / step) * step; time <= view.until; time += step) {
    const text = view.zero === undefined ? moment(time).slice(...part) :
      time === zero ? '0' : (time < zero ? '−' : '') + length(Math.abs(time - zero));
    lines.push(svg('line', { x1: x(time), x2: x(time), y1: roomAbove, y2: bottom + 4 }));
    if (x(time) < width - 24) lines.push(svg('text', { x: x(time), y: bottom + 18 }, text));
  }
  return lines;
}
