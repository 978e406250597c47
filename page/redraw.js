// Brings the page up to date by changing only what differs. So the browser itself keeps the focus, the selection, open
// lists and scroll positions, and no other file needs to care for them.
//
// A new element takes over from the old sibling with the same tag and `data-key`; among several, in their order. So
// give a key to each element that may come, go or move between others with its tag.

function redraw(parts) {
  const controls = [...document.querySelectorAll('button, select, summary, [tabindex]')];
  const focused = controls.indexOf(document.activeElement);
  const wasInView = focused >= 0 && isInView(controls[focused]);
  updateChildren(document.querySelector('main'), parts);
  fitToWidth();
  // If the control with the focus is gone, the next one gets it, or the keyboard would have to begin at the top again.
  if (focused < 0 || controls[focused].isConnected) return;
  for (const next of [...controls.slice(focused), ...controls.slice(0, focused).reverse()]) {
    next.focus({ preventScroll: !wasInView });
    if (next === document.activeElement) return;
  }
}

function isInView(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}

// A plot can be drawn only when it has its place, and so its width. The warning that stays at the top has more lines on
// a narrow screen, and the browser must not scroll the focus to behind it.
function fitToWidth() {
  for (const each of document.querySelectorAll('svg.plot')) updateChildren(each, each.draw(each.clientWidth));
  document.documentElement.style.setProperty('--warning', `${document.querySelector('.silence')?.offsetHeight ?? 0}px`);
}

new ResizeObserver(fitToWidth).observe(document.querySelector('main'));

function updateChildren(parent, children) {
  const keyOf = (node) => `${node.nodeName} ${node.dataset?.key}`;
  const spare = grouped(parent.childNodes, keyOf);
  const wanted = children.map((next) => {
    const old = spare.get(keyOf(next))?.shift();
    if (old) (old instanceof Text ? updateText : updateElement)(old, next);
    return old ?? next;
  });
  for (const unused of [...spare.values()].flat()) unused.remove();
  let place = parent.firstChild;
  for (const child of wanted) {
    // A node that moves loses the focus and the selection, so the others make room for it.
    while (place !== child && isInUse(child)) {
      place = place.nextSibling;
      place.previousSibling.remove();
    }
    if (place === child) place = child.nextSibling;
    else parent.insertBefore(child, place);
  }
}

const isInUse = (node) => node.contains(document.activeElement) || node.contains(getSelection().anchorNode);

function updateElement(old, next) {
  for (const name of old.getAttributeNames()) {
    if (name !== 'open' && !next.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) === value) continue;
    if (name === 'style') old.style.cssText = value;  // The policy of the page forbids the attribute.
    else old.setAttribute(name, value);
  }
  listen(old, next.handlers);
  if (next.draw) {
    old.draw = next.draw;
    return;
  }
  const { value } = next;  // A select forgets it when its options move.
  updateChildren(old, [...next.childNodes]);
  if (old instanceof HTMLSelectElement && old.value !== value) old.value = value;
}

// A selection stays if the text changes before it or after it, as an age does.
function updateText(old, { data: text }) {
  const before = old.data;
  if (before === text) return;
  const shorter = Math.min(before.length, text.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === text[head]) head += 1;
  while (head + tail < shorter && before.at(-1 - tail) === text.at(-1 - tail)) tail += 1;
  old.replaceData(head, before.length - head - tail, text.slice(head, text.length - tail));
}
