// Puts the page together, and again when something has changed or the reader chooses.

const report = JSON.parse(document.getElementById('drawing').textContent);  // Null on a live page.

// By the reader. `knownChanges` has the ids of all changes of the election `changeOf` when `change` was chosen.
const chosen = {
  election: undefined, range: undefined, change: undefined, changeOf: undefined, knownChanges: undefined,
  job: undefined,
};

function choose(some) {
  Object.assign(chosen, some);
  followListings();
  show();
}

function show() {
  redraw(present([report ? reportParts() : liveParts()]));
}

const ranges = [['minute', minute], ['2 minutes', 2 * minute], ['5 minutes', 5 * minute], ['10 minutes', 10 * minute],
  ['hour', hour], ['day', day], ['week', 7 * day], ['30 days', 30 * day]];

// Shows the last few changes, if the reader does not choose. A change that is more than twice as old as the next one
// is left out, because it would squeeze the newer ones together. But the last fault among them, or within the last
// hour, is always shown.
function rangeOf({ until }, { changes }) {
  const ageOf = (change) => Math.max(until - spanOf(change).from, minute / 2);
  const last = changes.slice(-5);
  const ages = last.map(({ at }) => Math.max(until - at, minute / 2));
  const afterGap = ages.findLast((age, index) => index === 0 || ages[index - 1] > 2 * age) ?? 0;
  const fault = changes.findLast((change) => change.isFault && (last.includes(change) || ageOf(change) < hour));
  const oldest = Math.max(afterGap, fault ? ageOf(fault) : 0);
  const needed = oldest ? oldest * 1.1 : hour;
  return (ranges.find(([, range]) => range >= needed) ?? ranges.at(-1))[1];
}

// `drawing.wanted` is the name in the select. For a moment after a choice, `election` is still the one before.
function timeline(drawing, election, warning) {
  const range = drawing.isLive && (chosen.range ?? rangeOf(drawing, election));
  const view = range ? { from: drawing.until - range, until: drawing.until } :
    { from: drawing.from, until: drawing.until, zero: 0 };
  const current = currentChange(drawing, election);
  const subject = election.isSet || election.owners ? 'Shards' : 'Leaders';
  // Once the reader uses it, the timeline does not turn to work that begins later.
  const stay = () => { chosen.election ??= election.name; };
  return html('div', { 'data-key': 'timeline', focusin: stay, pointerdown: stay, click: stay },
    html('section', {}, html('h2', {}, `${subject} of ${quoted(election.name)} over time`),
      html('div', { class: 'choices', 'data-key': 'choices' },
        drawing.names.length > 1 && choice('Election', drawing.names.map((name) => [name, name]), drawing.wanted,
          (name) => choose({ election: name, change: undefined })),
        range && choice('Show the last', ranges, range, (value) => choose({ range: Number(value) }))),
      warning, election.text && html('p', {}, withCommands(election.text)),
      lanes(drawing, election, view, current), legend(drawing, election, view)),
    election.owners && ownerRows(drawing, election, view),
    current && [closeView(drawing, election, current), changeList(drawing, election, current)]);
}

function reportParts() {
  const { elections, nodes, until, began_at: beginning } = report;
  const election = named(elections, chosen.election) ?? elections[0];
  const names = elections.map(({ name }) => name);
  return [verdict(report), election && timeline({ ...report, names, wanted: election.name }, election),
    html('footer', {}, `${nodes.length} nodes, watched for ${length(until)} from ${moment(beginning)}`)];
}

if (report) show();
else follow();
