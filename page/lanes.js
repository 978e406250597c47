// Draws who led: a lane for each node. Its line breaks off while the node is away, and is thick while the node leads.

const laneHeight = 28;
const roomAbove = 22; // For the lengths of gaps.
const roomBelow = 24; // For the axis.
const narrowestSign = 9; // Where signs have less room, they are drawn as strokes.
const reachOfSign = 10; // A click this close to its middle means the sign.
const workersLane = 'all workers'; // They share one. No name of a node has a blank.

const ticks = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((count) => count * millisecond),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * second),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * minute),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((count) => count * day),
];

// `view` has the times `from` and `until`. Its axis counts from `zero`, or shows the time of day without one.
// With `current`, the change that is shown up close, the reader can choose another one here.
function lanes(drawing, election, view, current) {
  const height = roomAbove + drawing.nodes.length * laneHeight + roomBelow;
  const words = `The leaders of ${election.name} over time, as the list of changes has them`;
  const click = current && (({ currentTarget, clientX, clientY }) => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    showChange(election, changeAt(clientX - left, clientY - top, sceneOf(width, drawing, election, view)));
  });
  return html('div', { class: 'lanes' },
    html('div', { class: 'names' }, drawing.nodes.map((node) => html('div', { title: node }, node))),
    plot({ role: current ? 'group' : 'img', height, 'aria-label': words, click },
      (width) => drawLanes(sceneOf(width, drawing, election, view), drawing, election, view, current)));
}

// Where times and nodes are in a plot of this width, and what of the election is in view.
function sceneOf(width, drawing, election, view) {
  const laneOf = (node) => drawing.nodes.indexOf(drawing.nodes.includes(node) ? node : workersLane);
  const inView = ({ from, until }) => from < view.until && until > view.from;
  return {
    width,
    bottom: roomAbove + drawing.nodes.length * laneHeight,
    x: (time) => Math.min(Math.max((time - view.from) / (view.until - view.from), 0), 1) * width,
    y: (node) => roomAbove + (laneOf(node) + 0.5) * laneHeight,
    away: drawing.away.filter((gone) => inView(gone) && drawing.nodes.includes(gone.node)),
    led: election.led.filter(inView),
    gaps: election.gaps.filter(inView),
    changes: election.changes.filter((change) => inView(spanOf(change))),
    marks: drawing.marks.filter(({ node, at }) => laneOf(node) >= 0 && at >= view.from && at <= view.until),
  };
}

// From the end of the last leader to the beginning of the next one, or to now.
const spanOf = ({ at, until = at, view }) => ({ from: view.zero, until });

const nearest = (all, distanceOf) =>
  all.reduce((best, each) => (distanceOf(each) < distanceOf(best) ? each : best), all[0]);

// A change may be a pixel wide, and have a hand-over right beside it. So the nearest one is meant, and rather a fault.
function changeAt(left, top, { x, y, changes, marks }) {
  const distanceToSign = ({ at, node }) => Math.hypot(x(at) - left, y(node) - top);
  const hit = nearest(marks.filter((mark) => distanceToSign(mark) <= reachOfSign), distanceToSign);
  if (hit) return nearest(changes, (change) => Math.abs(spanOf(change).from - hit.at) + (change.isFault ? 0 : 1));
  return nearest(changes, (change) => {
    const { from, until } = spanOf(change);
    return Math.max(x(from) - left, left - x(until), 0) - (change.isFault ? 2 : 0);
  });
}

// The keyboard reaches each change by a frame around it, which also shows the current one.
function frame({ x, bottom }, election, change, current) {
  const { from, until } = spanOf(change);
  const keydown = (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    showChange(election, change);
  };
  return svg('rect', {
    class: 'frame',
    'data-key': idOf(change),
    role: 'button',
    tabindex: 0,
    'aria-label': change.text,
    'aria-current': change === current,
    keydown,
    x: x(from) - 8,
    y: roomAbove - 2,
    width: x(until) - x(from) + 16,
    height: bottom - roomAbove + 4,
    rx: 4,
  });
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
  if (isLive && away.some(({ from, until }) => from < view.until && until > view.from)) {
    marks.push([svg('line', { class: 'away', x2: 20, y1: 8, y2: 8 }), 'is away']);
  }
  // Shorter times are only the rounding of two clocks.
  const outlasts = (gone) => led.some(({ node, from, until }) =>
    node === gone.node && from < gone.from && until > gone.from + 20 * millisecond);
  const pale = svg('g', {}, box('leads', 12), box('believed', 12));
  if (away.some(outlasts)) marks.push([pale, 'is out of reach, but still counts as the leader']);
  if (gaps.some(({ kind }) => kind === 'two')) marks.push([box('two', 16), 'two leaders']);
  const dot = svg('circle', { class: 'told', cx: 10, cy: 8, r: 4 });
  if (view.told?.length > 0) marks.push([dot, isLive ? 'votes for the new leader' : 'learns of the new leader']);
  return html('ul', { class: 'legend', 'aria-label': 'Legend' },
    marks.map(([mark, text]) => html('li', {}, svg('svg', { width: 20, height: 16, 'aria-hidden': true }, mark), text)),
    view.zero === undefined && html('li', {}, `times in ${zoneAt(view.until)}`));
}

function drawLanes(scene, drawing, election, view, current) {
  const { width, bottom, x, y, away, led, gaps, changes, marks } = scene;
  const bar = (kind, height, { node, from, until }, title) => svg('rect', {
    class: kind, x: x(from), y: y(node) - height / 2, width: Math.max(x(until) - x(from), 1), height,
  }, svg('title', {}, title));
  // A thin line says that its node does not lead, so it begins only where the changes of leader are known.
  const known = { ...view, from: Math.max(view.from, election.since ?? 0) };
  const text = view.told ? words : lengthOf;
  return present([
    axis(x, view, width, bottom),
    current && changes.map((change) => frame(scene, election, change, current)),
    gaps.map((gap) => svg('rect', {
      class: gap.kind,
      x: x(gap.from),
      y: roomAbove,
      width: Math.max(x(gap.until) - x(gap.from), 2),
      height: bottom - roomAbove,
    }, svg('title', {}, words(gap)))),
    drawing.nodes.flatMap((node) => lives(node, away, known)).map((time) => bar('lives', 2, time, time.node)),
    drawing.isLive && away.map(({ node, from, until, text: why }) =>
      svg('line', { class: 'away', x1: x(from), x2: x(until), y1: y(node), y2: y(node) }, svg('title', {}, why))),
    led.map((time) => bar(time.shards ? 'leads shares' : 'leads', 16, time, ledText(time)))
      .map((each, index) => (election.owners ? coloured(each, drawing, led[index].node) : each)),
    // It is away, and its last deadline runs on.
    away.flatMap((gone) => led.filter(({ node, from, until }) =>
      node === gone.node && from < gone.from && until > gone.from).map(({ node, until }) =>
      bar('believed', 16, { node, from: gone.from, until: Math.min(until, gone.until) },
        `the last deadline of ${node} ends here`))),
    marks.map((mark) => sign(mark, x(mark.at), y(mark.node), marks.length * narrowestSign > width)),
    view.told?.map(({ node, at }) => svg('circle', { class: 'told', cx: x(at), cy: y(node), r: 4 },
      svg('title', {}, `${node} ${view.word ?? 'knows'}`))),
    labels(width, gaps.map((gap) => ({
      at: (x(gap.from) + x(gap.until)) / 2, text: text(gap), size: gap.until - gap.from,
    }))),
    led.map(({ node, from, until, shards, workers }) => {
      const share = shards && (workers ? `${shards} on ${amount(workers, 'worker')}` : String(shards));
      const inside = share || (!view.told && !drawing.nodes.includes(node) && node);
      return inside && textBetween('inside', x(from), x(until), y(node), inside);
    }),
    view.told && explain(x, y, led.filter(({ shards }) => !shards), away, view),
  ]);
}

const lengthOf = ({ from, until, inexact, isBound }) =>
  (isBound ? 'up to ' : inexact ? '≈ ' : '') + length(until - from);
const words = (gap) => (gap.name ? `${gap.name} took ${lengthOf(gap)}` :
  `${gap.kind === 'two' ? 'two leaders' : gap.lack ?? 'no leader'} for ${lengthOf(gap)}`);
const ledText = ({ node, token, shards, workers }) => (!shards ? `${node} led${token ? ` with token ${token}` : ''}` :
  `${workers ? amount(workers, 'worker') : node} owned ${amount(shards, 'shard')}`);

const ruler = document.createElement('canvas').getContext('2d');

// In the font that page.css gives to the texts of a plot.
function widthOf(text, weight = 400) {
  ruler.font = `${weight} 12px system-ui, sans-serif`;
  return ruler.measureText(visible(text)).width;
}

// Nothing if there is no room.
const textBetween = (kind, left, right, height, text) =>
  widthOf(text) + 8 <= right - left && svg('text', { class: kind, x: (left + right) / 2, y: height + 4 }, text);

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
function explain(x, y, led, away, { told, word = 'knows' }) {
  const write = (kind, from, until, node, text) => textBetween(kind, x(from), x(until), y(node), text);
  return [
    told.filter(({ node }) => !led.some((time) => time.node === node))
      .map(({ node, at }) => svg('text', { class: 'beside', x: x(at) + 8, y: y(node) + 4 }, word)),
    led.map(({ node, from, until }) => {
      const gone = away.find((time) => time.node === node && time.from > from && time.from < until);
      return [write('inside', from, gone ? gone.from : until, node, 'leads'),
        gone && write('word', gone.from, until, node, 'its deadline')];
    }),
  ];
}

function sign({ text }, x, y, isStroke) {
  const path = isStroke ? `M${x},${y - 9}v18` : `M${x - 5},${y - 5}l10,10m0,-10l-10,10`;
  return svg('path', { class: 'mark', d: path }, svg('title', {}, text));
}

// The largest come first, and what would touch another one is left out.
function labels(width, all) {
  const taken = [];
  return all.sort((a, b) => b.size - a.size).map(({ at, text }) => {
    const half = widthOf(text, 600) / 2;
    const middle = Math.min(Math.max(at, half), width - half);
    if (taken.some(([from, until]) => middle - half < until + 6 && middle + half > from - 6)) return null;
    taken.push([middle - half, middle + half]);
    return svg('text', { x: middle, y: roomAbove - 8, class: 'length' }, text);
  });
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
