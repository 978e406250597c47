'use strict';

// Characters that cannot be seen, or that turn the direction of the text, are spelled out as in "\u{202e}".
const visible = (text) =>
  text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (each) => `\\u{${each.codePointAt(0).toString(16)}}`);

// Makes an element. Children that are strings become text, never markup, whatever a name contains.
function make(space, name, attributes, children) {
  const element = document.createElementNS(space, name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(key, value);
    else if (value !== undefined) element.setAttribute(key, value);
  }
  element.append(...children.map((child) => (typeof child === 'string' ? visible(child) : child)));
  return element;
}

const htmlSpace = 'http://www.w3.org/1999/xhtml';

// A browser may break a line at any hyphen, so each word such as "api-1" or "--for" gets a box of its own.
function withWholeWords(child) {
  if (typeof child !== 'string' || !child.includes('-')) return child;
  const whole = (word) => (word.includes('-') ? make(htmlSpace, 'span', { class: 'whole' }, [word]) : word);
  return make(htmlSpace, 'span', {}, child.split(/( )/).map(whole));
}

// An option holds only text, and a box would disturb the order of words in text of another direction.
const html = (name, attributes = {}, ...children) =>
  make(htmlSpace, name, attributes, ['option', 'bdi'].includes(name) ? children : children.map(withWholeWords));
const svg = (name, attributes = {}, ...children) => make('http://www.w3.org/2000/svg', name, attributes, children);

// All times are in microseconds.
const millisecond = 1e3;
const second = 1e6;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

// "281 ms", "1.5 s", "29 s", "3 h"
function length(time) {
  const units = [[day, 'd'], [hour, 'h'], [minute, 'min'], [second, 's'], [millisecond, 'ms']];
  const [size, name] = units.find(([unit]) => time >= unit) ?? [millisecond, 'ms'];
  const count = time / size;
  return `${count < 10 ? Math.floor(count * 10) / 10 : Math.floor(count)} ${name}`;  // Cut, as the daemon does it.
}

// "2026-12-23 16:40:02", where the reader is.
function moment(time) {
  const date = new Date(time / millisecond);
  const two = (number) => String(number).padStart(2, '0');
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} ${clock}`;
}

// "1 shard", "4 shards"
const amount = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

// In a sentence, names such as "default" and "three" would read as its words.
const quoted = (name) => `"${name}"`;

// "a", "a and b", "a, b and c", "a, b and 5 more"
function joined(names, most = 3, last = ' and ') {
  if (names.length > most) return `${names.slice(0, most - 1).join(', ')} and ${names.length - most + 1} more`;
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')}${last}${names.at(-1)}`;
}

// A map from each key to its items, in the order in which they come.
function grouped(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

// By its key, it stays open when the page is made again.
const folded = (key, summary, ...children) =>
  html('details', { 'data-key': key }, html('summary', {}, summary), ...children);

const mostRows = 8;

// The first rows, and the rest for the reader to open. Nothing if there are none.
function shortTable(kind, heading, heads, rows, noun) {
  if (rows.length === 0) return [];
  const table = (some) => html('table', { class: kind },
    html('thead', {}, html('tr', {}, ...heads.map((text) => html('th', { scope: 'col' }, text)))),
    html('tbody', {}, ...some));
  const rest = rows.slice(mostRows);
  return [html('section', { class: 'wide' }, html('h2', {}, heading), table(rows.slice(0, mostRows)),
    ...(rest.length > 0 ? [folded(kind, amount(rest.length, `more ${noun}`), table(rest))] : []))];
}
