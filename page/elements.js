'use strict';

// Characters that cannot be seen, or that turn the direction of the text, are spelled out as in "\u{202e}".
const visible = (text) =>
  text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (each) => `\\u{${each.codePointAt(0).toString(16)}}`);

function dispatch(event) {
  event.currentTarget.handlers[event.type]?.(event);
}

// The handlers of an element can be replaced, because it outlives the data for which it was made.
function listen(element, handlers) {
  element.handlers = handlers;
  for (const type of Object.keys(handlers)) element.addEventListener(type, dispatch);
}

// Lists are flattened, and what is false or empty is left out.
const present = (children) => children.flat(Infinity).filter(Boolean);

// Makes an element. Children that are strings become text, never markup, whatever a name contains.
function make(space, name, attributes, children) {
  const element = document.createElementNS(space, name);
  const handlers = {};
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') handlers[key] = value;
    else if (value !== undefined) element.setAttribute(key, value);
  }
  listen(element, handlers);
  element.append(...present(children).map((child) => (typeof child === 'string' ? visible(child) : child)));
  return element;
}

const longestWholeWord = 24;
const htmlSpace = 'http://www.w3.org/1999/xhtml';

// A browser may break a line at any hyphen, so each word such as "api-1" or "--for" gets a box of its own. A box that is
// wider than a phone would wrap inside itself, and scramble its sentence.
function withWholeWords(child) {
  if (typeof child !== 'string') return child;
  return child.split(/((?<![^ ])[^ -]*-[^ ]*)/)
    .map((part, index) => (index % 2 && part.length <= longestWholeWord ?
      make(htmlSpace, 'span', { class: 'whole' }, [part]) : part));
}

// An option holds only text, and a box would disturb the order of words in text of another direction.
const html = (name, attributes = {}, ...children) => make(htmlSpace, name, attributes,
  ['option', 'bdi'].includes(name) ? children : present(children).map(withWholeWords));
const svg = (name, attributes = {}, ...children) => make('http://www.w3.org/2000/svg', name, attributes, children);

// `draw` makes its content for a width.
const plot = (attributes, draw) => Object.assign(svg('svg', { ...attributes, class: 'plot' }), { draw });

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

const twoDigits = (number) => String(number).padStart(2, '0');

// "UTC", "UTC+05:30": that of the reader.
function zoneAt(time) {
  const ahead = -new Date(time / millisecond).getTimezoneOffset();
  const [hours, minutes] = [Math.floor(Math.abs(ahead) / 60), Math.abs(ahead) % 60];
  return ahead === 0 ? 'UTC' : `UTC${ahead > 0 ? '+' : '−'}${twoDigits(hours)}:${twoDigits(minutes)}`;
}

// "2026-12-23 16:40:02 UTC+01:00"
function moment(time) {
  const date = new Date(time / millisecond);
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(':');
  const dayOfYear = [date.getMonth() + 1, date.getDate()].map(twoDigits).join('-');
  return `${date.getFullYear()}-${dayOfYear} ${clock} ${zoneAt(time)}`;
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

const folded = (key, summary, ...children) =>
  html('details', { 'data-key': key }, html('summary', {}, summary), children);

// `options` are pairs of a text and a value.
function choice(label, options, value, take) {
  const select = html('select', { change: ({ target }) => take(target.value) },
    options.map(([text, each]) => html('option', { value: each, 'data-key': each }, text)));
  select.value = value;
  return html('label', { 'data-key': label }, `${label} `, select);
}
