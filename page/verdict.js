// The top of the page: who leads, and what is wrong, as the daemon has judged it.

const mostFindings = 3;  // On a phone, the leaders come right below these.

function verdict(drawing) {
  document.title = visible(drawing.title);
  const found = drawing.findings ?? [];
  const list = (some) => html('ul', { class: 'findings' }, ...some.map(findingItem));
  const rest = found.slice(mostFindings);
  return html('header', {}, html('h1', { class: drawing.verdict }, drawing.title),
    ...(drawing.text ? [html('p', {}, drawing.text)] : []),
    ...(found.length > 0 ? [list(found.slice(0, mostFindings))] : []),
    ...(rest.length > 0 ? [folded('findings', amount(rest.length, 'more finding'), list(rest))] : []));
}

// The headline has a line of its own. A colon in brackets does not end it.
function findingItem({ severity, sentence, remedy }) {
  const [, headline, cause] = sentence.match(/^((?:[^(]|\([^)]*\))*?): (.*)$/s) ?? ['', sentence, ''];
  return html('li', { class: severity }, html('strong', {}, headline), html('div', {}, cause),
    ...(remedy ? [html('small', {}, 'What to do: ', ...withCommands(remedy))] : []));
}

// As `bellwether status` says it.
function verdictOf(worst, isWorker) {
  if (!worst) return 'is well';
  if (worst.severity === 'info') return 'has a silent host';
  if (worst.alert === 'BellwetherInDanger') return 'is in danger';
  if (isWorker && worst.code === 'no_majority') return 'does not serve this worker';
  if (worst.severity === 'warning') return 'is degraded';
  const lacksLeader = ['BellwetherNoLeader', 'BellwetherNoMajority'].includes(worst.alert);
  return lacksLeader ? 'lacks a leader' : 'has work that is not done';
}

const headlineOf = (sentence) => sentence.split(/: | \(/)[0];

const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html('code', {}, part) : part));
