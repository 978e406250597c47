// A set of shards as one election: its shares, and one change for all shards that one cause has moved.

// For each election that is a shard, its set and its number.
const shardsOf = ({ elections, shard_sets: sets }) => new Map(elections.filter(({ set }) => set)
  .map(({ name, set, shard }) => [name, { set: sets.find((each) => each.name === set), shard }]));

// "backups", "orders-3", "4 shards of orders". Sets come first if the list will be shortened.
function labelsOf(names, shards) {
  const groups = [...grouped(names, (name) => shards.get(name)?.set ?? name)];
  if (groups.length > 3) groups.sort(([, a], [, b]) => (b.length > 1) - (a.length > 1));
  return groups.map(([set, members]) =>
    (members.length === 1 ? members[0] : `${members.length} shards of ${set.name}`));
}

// For each host by name, the numbers of its shards.
function sharesOf(owners) {
  const shares = grouped(owners.keys(), (shard) => owners[shard]);
  return [...shares].filter(([host]) => host).sort(([a], [b]) => (a < b ? -1 : 1));
}

// "a 6, b 6, c 0"
const sharesText = (owners, idle = []) => [...new Set([...owners.filter(Boolean), ...idle])].sort()
  .map((host) => `${host} ${owners.filter((owner) => owner === host).length}`).join(', ');

const numbered = (shards) => `${shards.length === 1 ? 'shard' : 'shards'} ${joined(shards, 8)}`;

// "no owner for shards 2 and 5"; '' if all have one.
function unownedText(owners) {
  const unowned = [...owners.keys()].filter((shard) => !owners[shard]);
  if (unowned.length === owners.length) return 'no owner';
  return unowned.length === 0 ? '' : `no owner for ${numbered(unowned)}`;
}

// "b got shards 2 and 5"
function gainOf(host, moves) {
  const gained = moves.filter(({ leader }) => leader === host).map(({ shard }) => shard);
  return `${host} got ${numbered(gained.sort((a, b) => a - b))}`;
}

// Goes back from the present owners through the events. A bar ends where the share of its host changes.
function timelineOfSet(set, allEvents, now) {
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
    for (const [node, { length: shards }] of sharesOf(owners)) {
      const later = led.findLast((bar) => bar.node === node);
      if (later?.from === until && later.shards === shards) later.from = from;
      else led.push({ node, from, until, shards });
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
    if (gap > 0 && cause !== 'session_ended') gaps.push({ from: end, until: at, kind: 'gap', lack });
    const margin = Math.max(20 * millisecond, gap / 3);
    changes.unshift({
      at,
      gap,
      leader: joined(leaders),
      text: sentence,
      details: `${leaders.map((leader) => gainOf(leader, moves)).join('; ')}.`,
      view: { from: end - margin, until: at + margin, zero: end, told: [] },
    });
  }
  holdSince(0);
  return { name: set.name, led, gaps, changes, marks, text: 'A number in a bar is the share of that host.' };
}
