// Makes the bars, gaps and changes of the lanes from the answer of /timeline. An election is like a set of one shard.

const timeOf = ({ unix_ms: at }) => at * millisecond;

// When the leader before was there for the last time.
const endOf = (event) => timeOf(event) - (event.leader ? event.gap_us ?? 0 : 0);

// The wait for the next call of a job or a lock is no failover.
const asCall = (event) => ({ ...event, isCall: true, outage: false, sentence: event.sentence_without_gap });

// `work` is an election or a set of /mesh, and `nodes` has the names of the hosts that have a lane of their own.
function timelineOf(work, { events: told, has_older: hasOlder }, now, nodes) {
  const isSet = Boolean(work.owners);
  // Only its holder says that an election is a lock. So work that nobody wants may be one, but keeps its failovers.
  const isCall = ({ cause }) => work.called || (work.idle && !work.lack && cause === 'shutdown');
  const all = told.map((event) => (isCall(event) ? asCall(event) : event));
  // A name may have been a set before it was an election, or the reverse.
  const events = all.filter(({ shards }) => Boolean(shards) === isSet);
  const since = hasOlder ? endOf(all[0]) : 0;
  const isOver = ({ leader, moves }) => leader || (isSet && moves.every(({ shard }) => shard >= work.owners.length));
  // Only /mesh can tell whether work that has no leader now needs one: a lock may simply be free.
  const isOutage = (event) => (isOver(event) ? event.outage :
    (event.outage && !work.idle) || (work.lack && (event.outage || event === all.at(-1))));
  const untilOf = (event) => (!isOver(event) && isOutage(event) ? now : timeOf(event));
  const isEnd = (event) => event === all.at(-1) && !isOver(event);
  const certain = events.filter((event) => isOver(event) || !work.doubtsLosses);
  return {
    name: work.name,
    isSet,
    since,
    text: hasOlder &&
      `This page shows no change before ${moment(since)}. \`bellwether history --election ${work.name}\` has more.`,
    led: barsOverTime(work, events, since, now, nodes),
    gaps: certain.filter((event) => isOutage(event) && endOf(event) < untilOf(event)).map((event) => ({
      from: endOf(event),
      until: untilOf(event),
      kind: 'gap',
      lack: isSet ? `${amount(event.moves.length, 'shard')} without an owner` : undefined,
      isBound: event.gap_is_bound,
    })),
    marks: certain.filter(({ fault }) => fault)
      .map((event) => ({ node: event.moves[0].previous, at: endOf(event), text: event.sentence })),
    changes: certain.filter((each) => each.leader || each.outage || each.fault || isOutage(each) || isEnd(each))
      .map((event) => changeOf(event, untilOf(event))),
  };
}

// Goes back from the present through the events, so no two leaders can overlap. A bar ends where the share of its host
// changes, or its token.
function barsOverTime(work, events, since, now, nodes) {
  const owners = [...work.owners ?? [work.leader]];
  // The events and /mesh are not of the same moment.
  for (const { shard, leader } of events.flatMap(({ moves }) => moves)) owners[shard] = leader;
  const led = [];
  let until = now;
  const holdSince = (from, token) => {
    if (from >= until) return;
    for (const bar of work.owners ? barsOfShares(owners, nodes) : present(owners).map((node) => ({ node, token }))) {
      const later = led.findLast(({ node }) => node === bar.node);
      if (later?.from === until && Object.keys(bar).every((key) => later[key] === bar[key])) later.from = from;
      else led.push({ ...bar, from, until });
    }
    until = from;
  };
  for (const event of [...events].reverse()) {
    holdSince(timeOf(event), event.token);
    for (const { shard } of event.moves) owners[shard] = null;
    holdSince(endOf(event));
    for (const { shard, previous } of event.moves) owners[shard] = previous;
  }
  holdSince(since, events.length === 0 ? work.token : undefined);
  return led;
}

// All workers share one lane.
function barsOfShares(owners, nodes) {
  const bars = sharesOf(owners).map(([node, { length: shards }]) => ({ node, shards }));
  const ofWorkers = bars.filter(({ node }) => !nodes.includes(node));
  if (ofWorkers.length === 0) return bars;
  const shards = ofWorkers.reduce((sum, bar) => sum + bar.shards, 0);
  return [...bars.filter(({ node }) => nodes.includes(node)), { node: workersLane, shards, workers: ofWorkers.length }];
}

function changeOf(event, until) {
  const [at, end] = [timeOf(event), endOf(event)];
  const margin = Math.max(20 * millisecond, (until - end) / 3);
  const votes = event.shards || event.vote_us === null ? [] : event.votes.filter((vote) =>
    vote.verdict === 'granted' && vote.candidate === event.leader && vote.after_us !== null);
  const details = event.shards ? movesOf(event) : event.leader ? stagesOf(event) : 'No node has led since.';
  return {
    id: `${event.election} ${event.previous_term} ${event.token}`,
    at,
    until,
    gap: event.isCall ? 0 : until - end,
    isBound: event.gap_is_bound,
    isFault: event.fault,
    isMisdated: event.misdated,
    leader: event.leader,
    text: event.sentence,
    details: details + (event.misdated ? ' A clock was wrong, so this change is drawn beside its neighbour.' : ''),
    view: {
      from: end - margin,
      until: until + (event.leader ? margin : 0),
      zero: end,
      told: votes.map((vote) => ({ node: vote.voter, at: at - event.vote_us + vote.after_us })),
      word: 'votes',
    },
  };
}

// All count from the same moment, as the axis of the drawing does.
function stagesOf({ previous, leader, isCall, gap_us: gap, detection_us: detection, announce_us: announce }) {
  if (!previous || gap === null || isCall) return '';
  const stages = [[`${leader} asked for votes`, detection], [`${leader} led`, gap],
    ['and the other nodes knew it', announce === null ? null : gap + announce]];
  const exact = (time) => (time >= second && time < minute ? `${(time / second).toFixed(3)} s` : length(time));
  const measured = stages.filter(([, time]) => time !== null).map(([text, time]) => `${text} after ${exact(time)}`);
  return `Counted from the last sign of ${previous} as the leader, ${measured.join(', ')}.`;
}

// "b got shards 2 and 5; c got shard 3."
function movesOf({ moves }) {
  const numbered = (some) =>
    `${some.length === 1 ? 'shard' : 'shards'} ${joined(some.map(({ shard }) => shard).sort((a, b) => a - b), 8)}`;
  const gains = [...grouped(moves, ({ leader }) => leader)].sort(([a], [b]) => (a < b ? -1 : 1));
  if (gains.length > mostRows) return `${gains.length} hosts got ${amount(moves.length, 'shard')}.`;
  return `${gains.map(([host, own]) => `${host ?? 'No host has'} got ${numbered(own)}`).join('; ')}.`;
}

const isWaking = (status) => status.waking_waits_for?.length > 0;  // An open page may outlast a way back.

// When each host was away, oldest first. A daemon knows only roughly when it stopped itself, but it ran while it led.
function absencesOf({ status, verdicts, absences, unix_ms: now }, led) {
  const past = absences.map(({ host, from_ms: begin, until_ms: end }) => {
    const [from, until] = [begin * millisecond, end * millisecond];
    if (host !== status.node) {
      return { node: host, from, until, text: `${status.node} did not hear ${host} for ${length(until - from)}` };
    }
    const before = led.filter((bar) => bar.node === host && bar.until < until);
    const lastLed = Math.max(from, ...before.map((bar) => bar.until));
    return { node: host, from: lastLed, until, text: `${host} did not run for up to ${length(until - lastLed)}` };
  });
  const still = verdicts.hosts.filter((host) => !host.present && !isWaking(status)).map(({ name }) => {
    const { heard_ago_ms: ago } = named(status.peers, name);
    const from = ago === null ? 0 : (now - ago) * millisecond;
    return { node: name, from, until: now * millisecond, text: `${status.node} does not hear ${name}` };
  });
  return [...past, ...still].sort((a, b) => a.from - b.from);
}
