// The changes of the leader: one up close, and the list of all.

function changes(drawing, election) {
  if (election.changes.length === 0) return [];
  const timeOf = ({ at }) => (drawing.isLive ? moment(at) : `${(at / second).toFixed(1)} s`);
  const close = html('section', { class: 'close', 'aria-live': 'polite' });
  const rows = election.changes.map((change, index) => html('tr', {},
    html('td', { class: 'time' }, timeOf(change)),
    html('td', {}, html('button', { type: 'button', click: () => choose(index) }, change.text)),
    html('td', {}, change.leader),
    html('td', { class: 'number' }, change.gap ? (change.isBound ? 'up to ' : '') + length(change.gap) : '')));

  function choose(index) {
    chosen.change = election.changes[index].at;
    showClose(index);
  }

  function showClose(index) {
    const change = election.changes[index];
    const step = (by, words, sign) => html('button', {
      type: 'button',
      'aria-label': words,
      disabled: election.changes[index + by] ? undefined : '',
      click: () => choose(index + by),
    }, sign);
    rows.forEach((row, each) => row.toggleAttribute('aria-current', each === index));
    close.replaceChildren(
      html('header', {}, html('h2', {}, 'The change at ', html('time', { class: 'time' }, timeOf(change))),
        html('span', {}, `${index + 1} of ${rows.length}`),
        step(-1, 'the change before', '‹'), step(1, 'the next change', '›')),
      ...(election.isLost ? [html('div', { class: 'bad' }, 'Now there is no leader. This was earlier:')] : []),
      html('h3', {}, change.text),
      html('p', {}, change.details ?? `${change.leader} led ${length(change.at - change.view.zero)} later.`),
      lanes(drawing, election, change.view), legend(drawing, election, change.view));
  }

  const longest = election.changes.reduce((best, { gap }, index, all) => (gap > all[best].gap ? index : best), 0);
  const before = election.changes.findIndex(({ at }) => at === chosen.change);
  showClose(before >= 0 ? before : drawing.isLive ? rows.length - 1 : longest);
  const heads = ['at', 'what happened', 'next leader', drawing.isLive ? 'gap' : 'took']
    .map((text) => html('th', {}, text));
  const table = html('table', { class: 'changes' }, html('thead', {}, html('tr', {}, ...heads)),
    html('tbody', {}, ...(drawing.isLive ? [...rows].reverse() : rows)));
  const summary = rows.length === 1 ? '1 change' : `All ${rows.length} changes`;
  return [close, folded('changes', summary, table)];
}
