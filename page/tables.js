// Tables. On a phone each row is a few lines, in which each cell has the head of its column before it.

const mostRows = 8;

// The daemon sends each verdict as a remark, which has a text and a tone.
const remark = ({ text, tone }) => html('span', { class: tone }, text);

// A row is a list of cells, and the first one names it. A cell is a text, an element, or a list of those.
function table(kind, heads, rows) {
  const row = ([name, ...cells]) => html('tr', { 'data-key': name }, html('th', { scope: 'row' }, name),
    cells.map((content, index) => html('td', { 'data-key': heads[index + 1] }, content)));
  return html('table', { class: kind },
    html('thead', {}, html('tr', {}, heads.map((text) => html('th', { scope: 'col' }, text)))),
    html('tbody', {}, rows.map(row)));
}

const tableSection = (kind, heading, ...children) =>
  html('section', { class: 'wide', 'data-key': kind }, html('h2', {}, heading), children);

// The first rows, and the rest for the reader to open. Nothing if there are none.
function shortTable(kind, heads, rows, noun) {
  const rest = rows.slice(mostRows);
  return [rows.length > 0 && table(kind, heads, rows.slice(0, mostRows)),
    rest.length > 0 && folded(kind, amount(rest.length, `more ${noun}`), table(kind, heads, rest))];
}

// If some rows will be folded, those of the lowest rank come first.
const ranked = (all, rankOf) => (all.length <= mostRows ? all : [...all].sort((a, b) => rankOf(a) - rankOf(b)));

const isTrouble = ({ tone }) => tone === 'bad' || tone === 'risk';
