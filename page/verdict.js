// The top of the page: what is wrong, as the daemon has judged it.

const mostFindings = 3;  // On a phone, the leaders come right below these.

function verdict(drawing) {
  document.title = visible(drawing.title);
  const found = drawing.findings ?? [];
  const list = (some) => html('ul', { class: 'findings' }, ...some.map(({ severity, sentence, remedy }) =>
    html('li', { class: severity }, sentence, html('small', {}, ...withCommands(remedy)))));
  const rest = found.slice(mostFindings);
  return html('header', {}, html('h1', { class: drawing.verdict }, drawing.title),
    ...(drawing.text ? [html('p', {}, drawing.text)] : []),
    ...(found.length > 0 ? [list(found.slice(0, mostFindings))] : []),
    ...(rest.length > 0 ? [folded('findings', amount(rest.length, 'more finding'), list(rest))] : []));
}

const headlineOf = (sentence) => sentence.split(/: | \(/)[0];

const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html('code', {}, part) : part));
