// A set of shards as one election: its shares, and one change for all shards that one cause has moved.

// For each election that is a shard, its set and its number.
const shardsOf = ({ elections, shard_sets: sets }) => new Map(elections.filter(({ set }) => set)
  .map(({ name, set, shard }) => [name, { set: sets.find((each) => each.name === set), shard }]));

// "backups", "orders-3", "4 shards of orders". Sets come first if the list will be shortened, and else last.
function labelsOf(names, shards, shown = String) {
  const groups = [...grouped(names, (name) => shards.get(name)?.set ?? name)];
  groups.sort(([, a], [, b]) => (groups.length > 3 ? 1 : -1) * ((b.length > 1) - (a.length > 1)));
  return groups.map(([set, members]) =>
    (members.length === 1 ? shown(members[0]) : `${members.length} shards of ${shown(set.name)}`));
}

// For each host by name, the numbers of its shards.
function sharesOf(owners) {
  const shares = grouped(owners.keys(), (shard) => owners[shard]);
  return [...shares].filter(([host]) => host).sort(([a], [b]) => (a < b ? -1 : 1));
}

const mostByName = 4;  // More workers are only counted.
const anyWorker = 'a worker';  // In a forecast.

const workerNamesOf = ({ node, worker, workers }) =>
  [...(worker ? [node] : []), ...(workers?.named ?? []).map(({ name }) => name)];

// "12", "12 or 13", "0 to 13"
function rangeText(numbers) {
  const [least, most] = [Math.min(...numbers), Math.max(...numbers)];
  return least === most ? String(least) : `${least} ${most === least + 1 ? 'or' : 'to'} ${most}`;
}

// "a has 6, b has 6, c has 0", "20 workers with 12 or 13 each"
function sharesText(owners, idle = [], workers = []) {
  const hosts = [...new Set([...owners.filter(Boolean), ...idle])].sort();
  const shareOf = (host) => owners.filter((owner) => owner === host).length;
  const named = (some) => some.map((host) => `${host} has ${shareOf(host)}`);
  const many = hosts.filter((host) => workers.includes(host));
  if (many.length <= mostByName) return named(hosts).join(', ');
  return [`${many.length} workers with ${rangeText(many.map(shareOf))} each`,
    ...named(hosts.filter((host) => !workers.includes(host)))].join(', ');
}

const numbered = (shards) => `${shards.length === 1 ? 'shard' : 'shards'} ${joined(shards, 8)}`;

// "no owner for shards 2 and 5"; '' if all have one.
function unownedText(owners, paused = []) {
  const unowned = [...owners.keys()].filter((shard) => !owners[shard] && !paused.includes(shard));
  if (unowned.length === owners.length) return 'no owner';
  return unowned.length === 0 ? '' : `no owner for ${numbered(unowned)}`;
}

// "b got shards 2 and 5"
function gainOf(host, moves) {
  const gained = moves.filter(({ leader }) => leader === host).map(({ shard }) => shard);
  return `${host} got ${numbered(gained.sort((a, b) => a - b))}`;
}

// After the end of a session there may have been no process that wanted to lead.
const wantsLeader = (cause) => cause !== 'session_ended' && cause !== 'work_paused';

// A gap begins at the last sign of the old leader. One that was only out of reach has led on for a part of it.
const isGapABound = (cause) => ['silent', 'cut_off', 'unheard', 'no_majority', 'clock'].includes(cause);

// All workers share one lane. `nodes` has the names of the other hosts; it is missing in a mesh without workers.
function barsOf(owners, nodes) {
  const bars = sharesOf(owners).map(([node, { length: shards }]) => ({ node, shards }));
  const ofWorkers = bars.filter(({ node }) => nodes && !nodes.includes(node));
  if (ofWorkers.length === 0) return bars;
  const shards = ofWorkers.reduce((sum, bar) => sum + bar.shards, 0);
  return [...bars.filter(({ node }) => nodes.includes(node)), { node: workersLane, shards, workers: ofWorkers.length }];
}

// Goes back from the present owners through the events. A bar ends where the share of its host changes.
function timelineOfSet(set, allEvents, now, nodes) {
  const events = allEvents.filter((event) => event.set === set.name);
  // A loss is on record only after a moment. Until then, the last owner stands for it.
  const oldestFirst = events.flatMap(({ moves }) => moves).reverse();
  const lastOwners = new Map(oldestFirst.map(({ shard, leader }) => [shard, leader]));
  const owners = set.owners.map((owner, shard) => owner || lastOwners.get(shard));
  const led = [];
  let until = now;
  const holdSince = (time) => {
    const from = Math.min(time, until);
    if (from === until) return;
    for (const bar of barsOf(owners, nodes)) {
      const later = led.findLast(({ node }) => node === bar.node);
      if (later?.from === until && later.shards === bar.shards && later.workers === bar.workers) later.from = from;
      else led.push({ ...bar, from, until });
    }
    until = from;
  };
  const gaps = [];
  const changes = [];
  const marks = [];
  for (const { unix_ms: time, gap_us: gap, moves, sentence, planned, cause } of events) {
    const at = time * millisecond;
    const leaders = [...new Set(moves.map(({ leader }) => leader).filter(Boolean))].sort();
    const end = leaders.length > 0 ? at - gap : at;
    const lack = `${amount(moves.length, 'shard')} without an owner`;
    holdSince(at);
    for (const { shard } of moves) owners[shard] = null;
    holdSince(end);
    for (const { shard, previous } of moves) owners[shard] = previous;
    const lost = planned ? null : moves[0].previous;
    if (lost) marks.push({ node: lost, election: set.name, at: end, text: sentence });
    if (leaders.length === 0) continue;
    const isBound = isGapABound(cause);
    if (gap > 0 && wantsLeader(cause)) gaps.push({ from: end, until: at, kind: 'gap', lack, isBound });
    const margin = Math.max(20 * millisecond, gap / 3);
    changes.unshift({
      at,
      gap,
      isBound,
      leader: joined(leaders),
      text: sentence,
      details: leaders.length > mostRows ? `${leaders.length} hosts got ${amount(moves.length, 'shard')}.` :
        `${leaders.map((leader) => gainOf(leader, moves)).join('; ')}.`,
      view: { from: end - margin, until: at + margin, zero: end, told: [] },
    });
  }
  // The list of events also ends before it would have more than 512 moves, and one event can move 256 shards.
  const mayLackMoves = allEvents.flatMap(({ moves }) => moves).length > 512 - 256;
  const since = knownSince(allEvents, mayLackMoves || allEvents.length >= mostChanges);
  holdSince(since);
  return { name: set.name, since, text: noteOfOlder(since, set.name), led, gaps, changes, marks, isSet: true };
}
