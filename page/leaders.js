// Which node leads each election, what it says of itself, and the shares of each set of shards.

const longestMetadata = 80;  // Characters that are shown before the reader opens it.

// Each key and value has a direction of its own, so that none can reorder its neighbours.
function metadataOf(key, value) {
  const pairs = Object.entries(value).map(([name, each]) =>
    [name, typeof each === 'string' ? each : JSON.stringify(each)]);
  const whole = html('div', { class: 'metadata' }, ...pairs.map(([name, text]) =>
    html('div', {}, html('bdi', { class: 'key' }, name), ' ', html('bdi', {}, text))));
  if (pairs.length <= 3 && whole.textContent.length <= longestMetadata) return whole;
  return folded(`metadata ${key}`, `metadata, ${amount(pairs.length, 'key')}`, whole);
}

function electionRow({ name, leader, unheard, token, waiting, ofProcesses, isIdle, isPaused, metadata }) {
  const lack = unheard ? `perhaps ${unheard}` : isPaused ? 'paused' : isIdle ? 'no process' : 'none';
  return html('tr', {},
    html('th', { scope: 'row' }, name),
    leader === null ? html('td', { class: isIdle || unheard ? '' : 'bad' }, lack) :
      html('td', {}, ofProcesses ? `a process on ${leader}` : leader,
        ...metadata.map(({ value }) => metadataOf(name, value))),
    html('td', { class: 'time' }, leader === null ? '' : String(token)),
    html('td', {}, joined(waiting, 5, ', ') || 'none'));
}

function setRow({ name, owners, hosts: able, workers, isIdle, isLacking, isUnheard, paused = [], metadata }) {
  const shares = sharesOf(owners);
  const isAllPaused = paused.length === owners.length;
  const unowned = isAllPaused ? 'paused' : isIdle ? 'no process' :
    isUnheard && !isLacking ? 'some owners are not heard here' : unownedText(owners, paused);
  const ofHost = ([host, own]) => html('div', { class: 'share' },
    `${host}: ${own.length === 1 ? 'shard' : 'shards'} ${own.join(', ')}`,
    ...metadata.filter(({ leader }) => leader === host).map(({ value }, index) =>
      metadataOf(`${name} ${host} ${index}`, value)));
  return html('tr', {},
    html('th', { scope: 'row' }, name),
    html('td', { class: 'time' }, amount(owners.length, 'shard')),
    html('td', {},
      ...(shares.length > 0 ? [folded(`set ${name}`, sharesText(owners, able, workers), ...shares.map(ofHost))] : []),
      ...(paused.length > 0 && !isAllPaused ? [html('div', {}, `${numbered(paused)} paused`)] : []),
      ...(unowned ? [html('div', { class: isLacking ? 'bad' : '' }, unowned)] : [])));
}

// What lacks a leader comes first, and what needs none last.
function byNeed(all) {
  const need = ({ isLacking, isIdle }) => (isLacking ? 0 : isIdle ? 2 : 1);
  return all.length <= mostRows ? all : [...all].sort((a, b) => need(a) - need(b));
}

const leaderTable = (all) =>
  shortTable('leaders', 'Elections', ['election', 'leader', 'fencing token', 'other candidates'],
    byNeed(all).map(electionRow), 'election');

const setTable = (all) =>
  shortTable('sets', 'Sets of shards', ['set', 'size', 'shards per owner'], byNeed(all).map(setRow), 'set');
