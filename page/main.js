// Puts the page together, and again when something has changed or the reader chooses.

const chosen = { election: undefined, range: undefined, change: undefined };  // By the reader.
const ranges = [['minute', minute], ['2 minutes', 2 * minute], ['5 minutes', 5 * minute], ['10 minutes', 10 * minute],
  ['hour', hour], ['day', day], ['week', 7 * day], ['30 days', 30 * day]];

// Shows the last few changes, if the reader does not choose. A change that is more than twice as old as the next one
// is left out, because it would squeeze the newer ones together. But the last fault among them is always shown.
function rangeOf(drawing, election) {
  const last = election.changes.slice(-5);
  const ages = last.map(({ at }) => Math.max(drawing.until - at, minute / 2));
  const afterGap = ages.findLast((age, index) => index === 0 || ages[index - 1] > 2 * age) ?? 0;
  const oldest = Math.max(afterGap, ages.findLast((age, index) => last[index].isFault) ?? 0);
  const needed = oldest ? oldest * 1.1 : hour;
  return (ranges.find(([, range]) => range >= needed) ?? ranges.at(-1))[1];
}

function choice(label, options, value, choose) {
  const select = html('select', { change: () => choose(select.value) },
    ...options.map(([text, each]) => html('option', { value: each }, text)));
  select.value = value;
  return html('label', {}, `${label} `, select);
}

function viewOf(drawing, election) {
  if (!drawing.isLive) return { from: drawing.from, until: drawing.until, zero: 0 };
  return { from: drawing.until - (chosen.range ?? rangeOf(drawing, election)), until: drawing.until };
}

const electionIn = ({ elections }) => elections.find(({ name }) => name === chosen.election) ??
  elections.find(({ isIdle }) => !isIdle) ?? elections[0];

let overview;
let shownRange;

// Nothing has changed but the time and the findings.
function move(drawing) {
  const [before, now] = [document.querySelector('main > header'), verdict(drawing)];
  now.querySelector('details')?.toggleAttribute('open', before.querySelector('details')?.open ?? false);
  if (!before.isEqualNode(now)) before.replaceWith(now);
  if (!drawing.hasHistory) return;
  const election = electionIn(drawing);
  const view = viewOf(drawing, election);
  if (view.until - view.from === shownRange) overview.move({ drawing, election, view });
  else show(drawing);
}

function show(drawing) {
  const election = electionIn(drawing);
  const again = (key) => (value) => { chosen[key] = value; show(drawing); };
  const choices = [];
  if (drawing.elections.length > 1) {
    const names = drawing.elections.map(({ name }) => [name, name]);
    choices.push(choice('Election', names, election.name, again('election')));
  }
  const parts = [verdict(drawing)];
  if (drawing.isLive) parts.push(...leaderTable(drawing.leaders), ...setTable(drawing.sets), ...jobTable(drawing.jobs));
  if (drawing.isLive && drawing.hasHistory) parts.push(...runTable(drawing.jobs, () => show(drawing)));
  if (drawing.hosts) parts.push(hosts(drawing.hosts), ...workerTable(drawing.workers));
  if (election && drawing.hasHistory !== false) {
    const view = viewOf(drawing, election);
    shownRange = view.until - view.from;
    if (drawing.isLive) choices.push(choice('Show the last', ranges, shownRange, again('range')));
    overview = lanes(drawing, election, view);
    const subject = election.isSet || election.owners ? 'Shards' : 'Leaders';
    parts.push(html('section', {}, html('h2', {}, `${subject} of ${quoted(election.name)} over time`),
      ...(choices.length > 0 ? [html('div', { class: 'choices' }, ...choices)] : []),
      ...(election.text ? [html('p', {}, ...withCommands(election.text))] : []), overview,
      legend(drawing, election, view),
      ...(election.owners ? ownerRows(drawing, election, view) : []), ...changes(drawing, election)));
  }
  parts.push(html('footer', {}, drawing.note));
  replaceKeeping(document.querySelector('main'), parts);
}

// What the reader has opened stays open, and the keyboard where it was.
function replaceKeeping(main, parts) {
  const all = () => [...main.querySelectorAll('button, select, summary')];
  const focused = all().indexOf(document.activeElement);
  const opened = new Set([...main.querySelectorAll('details[open]')].map(({ dataset }) => dataset.key));
  main.replaceChildren(...parts);
  for (const details of main.querySelectorAll('details')) details.open = opened.has(details.dataset.key);
  all()[focused]?.focus({ preventScroll: true });
}

const report = JSON.parse(document.getElementById('drawing').textContent);
if (report) {
  const note = `${report.nodes.length} nodes, watched for ${length(report.until)} from ${moment(report.began_at)}`;
  show({ ...report, note });
} else {
  follow();
}
