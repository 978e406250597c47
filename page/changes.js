// The changes of the leader: one up close, and the list of all.

const idOf = ({ id, at }) => id ?? at;

// For a while after the choice of another election, the reader may still choose among the changes of the last one.
const chosenChangeOf = ({ name }) => (chosen.changeOf === name ? chosen.change : undefined);

// The one that the reader has chosen. Its id changes if it gains shards, or if a leader follows on a loss.
// Without a choice, a live page shows the newest change, and a report the longest.
function currentChange(drawing, election) {
  const { changes } = election;
  const wanted = chosenChangeOf(election);
  if (!wanted) return drawing.isLive ? changes.at(-1) : nearest(changes, ({ gap }) => -gap);
  return changes.find((each) => idOf(each) === idOf(wanted)) ??
    nearest(changes, ({ view }) => Math.abs(view.zero - wanted.view.zero));
}

const chooseChange = ({ name, changes }, change) =>
  choose({ change, changeOf: name, knownChanges: new Set(changes.map(idOf)) });

// For controls from which the change may be out of sight.
function showChange(election, change) {
  if (!change) return;
  chooseChange(election, change);
  document.querySelector('.close').scrollIntoView({ block: 'nearest' });
}

// The reader stays with the chosen change, but learns of those that have come since, and above all of a fault.
function newerChange(election, current) {
  if (!chosenChangeOf(election)) return null;
  const { changes } = election;
  const newer = changes.slice(changes.findLastIndex((each) => chosen.knownChanges.has(idOf(each))) + 1)
    .filter((each) => each !== current);
  const change = newer.findLast(({ isFault }) => isFault) ?? newer.at(-1);
  const click = () => {
    chooseChange(election, change);
    document.querySelector('.close h3').focus();  // This button is gone.
  };
  return change && html('div', { class: 'newer', role: 'status', 'data-key': 'newer' },
    html('button', { type: 'button', click }, html('strong', {}, 'New: '), change.text));
}

function timeOfChange({ isLive }, { at, isMisdated }) {
  return isMisdated ? 'an unknown time' : isLive ? moment(at) : `${(at / second).toFixed(1)} s`;
}

function closeView(drawing, election, change) {
  const { changes } = election;
  const index = changes.indexOf(change);
  // A button that is disabled would lose the focus.
  const step = (to, words, sign) => html('button', {
    type: 'button', 'aria-label': words, 'aria-disabled': !to, click: () => to && chooseChange(election, to),
  }, sign);
  return html('section', { class: 'close', 'data-key': 'close' },
    html('header', {}, html('h2', {}, 'The change at ', html('time', { class: 'time' }, timeOfChange(drawing, change))),
      html('span', {}, `${index + 1} of ${changes.length}`),
      step(changes[index - 1], 'the change before', '‹'), step(changes[index + 1], 'the next change', '›')),
    newerChange(election, change),
    election.lack && change.leader &&
      html('div', { class: 'bad', 'data-key': 'lack' }, `${election.lack} This was earlier:`),
    html('h3', { 'aria-live': 'polite', tabindex: -1 }, change.text),
    html('p', {}, change.details ?? `${change.leader} led ${length(change.at - change.view.zero)} later.`),
    lanes(drawing, election, change.view), legend(drawing, election, change.view));
}

function changeList(drawing, election, current) {
  const rows = election.changes.map((change) =>
    html('tr', { 'data-key': idOf(change), 'aria-current': change === current || undefined },
      html('td', { class: 'time' }, timeOfChange(drawing, change)),
      html('td', {}, html('button', { type: 'button', click: () => showChange(election, change) }, change.text)),
      html('td', {}, change.leader),
      html('td', { class: 'number' }, change.gap ? (change.isBound ? 'up to ' : '') + length(change.gap) : '')));
  const heads = ['at', 'what happened', 'next leader', drawing.isLive ? 'gap' : 'took'];
  return folded('changes', rows.length === 1 ? '1 change' : `All ${rows.length} changes`,
    html('table', { class: 'changes' }, html('thead', {}, html('tr', {}, heads.map((text) => html('th', {}, text)))),
      html('tbody', {}, drawing.isLive ? rows.reverse() : rows)));
}
