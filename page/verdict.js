// The top of the page: what is wrong, as the daemon has judged it, and which node leads each election.

const mostRows = 8;

function verdict(drawing) {
  document.title = drawing.title;
  const found = drawing.findings ?? [];
  const items = found.slice(0, mostRows).map(({ severity, sentence, remedy }) =>
    html('li', { class: severity }, sentence, html('small', {}, ...withCommands(remedy))));
  if (found.length > mostRows) items.push(html('li', {}, `and ${found.length - mostRows} more`));
  return html('header', {}, html('h1', { class: drawing.verdict }, drawing.title),
    ...(drawing.text ? [html('p', {}, drawing.text)] : []),
    ...(items.length > 0 ? [html('ul', { class: 'findings' }, ...items)] : []));
}

const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html('code', {}, part) : part));

// Of many elections: the first ones, and the one that the reader has chosen.
function leaderTable(all, chosenName) {
  const shown = all.filter(({ name }, index) => index < mostRows || name === chosenName);
  const rows = shown.map(({ name, leader, token, waiting, ofProcesses, isIdle }) => html('tr', {},
    html('th', { scope: 'row' }, name),
    leader === null ? html('td', { class: isIdle ? '' : 'bad' }, isIdle ? 'no process' : 'none') :
      html('td', {}, ofProcesses ? `a process on ${leader}` : leader),
    html('td', { class: 'time' }, leader === null ? '' : String(token)),
    html('td', {}, waiting.join(', ') || 'none')));
  const heads = ['election', 'leader', 'token', 'waiting'].map((text) => html('th', { scope: 'col' }, text));
  return html('section', { class: 'wide' }, html('table', { class: 'leaders' },
    html('thead', {}, html('tr', {}, ...heads)), html('tbody', {}, ...rows)),
  ...(shown.length < all.length ? [html('p', {}, `${all.length - shown.length} more can be chosen below.`)] : []));
}
