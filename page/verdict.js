// The top of the page: what is wrong, as the daemon has judged it.

function verdict(drawing) {
  document.title = visible(drawing.title);
  const found = drawing.findings ?? [];
  const items = found.slice(0, mostRows).map(({ severity, sentence, remedy }) =>
    html('li', { class: severity }, sentence, html('small', {}, ...withCommands(remedy))));
  if (found.length > mostRows) items.push(html('li', {}, `and ${found.length - mostRows} more`));
  return html('header', {}, html('h1', { class: drawing.verdict }, drawing.title),
    ...(drawing.text ? [html('p', {}, drawing.text)] : []),
    ...(items.length > 0 ? [html('ul', { class: 'findings' }, ...items)] : []));
}

const headlineOf = (sentence) => sentence.split(/: | \(/)[0];

const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html('code', {}, part) : part));
