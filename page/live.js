// Follows a mesh: asks the node that served this page, and draws its answer (docs/http.md has the fields).

const askEvery = 2000;  // Milliseconds.

function drawingOf(mesh) {
  const { status } = mesh;
  const until = mesh.unix_ms * millisecond;
  const shards = shardsOf(status);
  const all = hostsOf(mesh, shards);
  const isCut = status.voter && !status.quorum_linked;
  // A worker makes no forecast.
  const without = !status.worker ? mesh.forecast.without_leader :
    mesh.findings.filter(({ alert }) => alert === 'BellwetherNoLeader').flatMap(({ elections }) => elections);
  const isWanted = ({ name, leader, retried, unheard_leader: unheard }) =>
    leader !== null || Boolean(unheard) || retried || without.includes(name);
  const metadataFor = (isMeant) => mesh.metadata.filter(({ elections }) => elections.some(isMeant));
  // A name that is led without shards is an election, whatever it was before.
  const isLedWhole = (set) => status.elections.some(({ name, leader }) => name === set.name && leader !== null);
  const sets = status.shard_sets.filter((set) => set.shards > 0 && !isLedWhole(set)).map((set) => {
    const isOfSet = (name) => shards.get(name)?.set === set;
    const isFailing = status.elections.some(({ name, retried }) => retried && isOfSet(name));
    const isLacking = without.some(isOfSet) || set.taken.length > 0 || isFailing;
    const isUnheard = status.elections.some((each) => each.unheard_leader && isOfSet(each.name));
    const isIdle = !isLacking && !isUnheard && !set.owners.some(Boolean);
    const paused = status.elections.filter((each) => each.paused && isOfSet(each.name) && each.shard < set.shards)
      .map(({ shard }) => shard).sort((a, b) => a - b);
    const metadata = metadataFor(isOfSet);
    return { ...set, workers: workerNamesOf(status), isLacking, isIdle, isUnheard, paused, metadata };
  });
  const singles = status.elections.filter(({ name }) => !shards.has(name) && !sets.some((set) => set.name === name));
  const isScheduled = ({ name }) => status.jobs.some(({ election }) => election === name);
  const nodes = all.map(({ name }) => name);
  const timelines = sets.map((set) => ({
    ...timelineOfSet(set, mesh.shard_events, until, status.workers && nodes), isIdle: set.isIdle,
  }));
  const elections = [...timelines, ...singles.map((election) => ({
    ...electionOf(election, mesh.changes, until), isIdle: !isWanted(election), isLost: without.includes(election.name),
  }))];
  const failures = mesh.forecast.survivable_failures;
  const noun = status.workers ? 'voter' : 'host';
  const forecast = isCut ? `needs ${status.quorum} of its ${status.voters} voters` :
    failures === 0 ? 'has a failure tolerance of 0, so one more failure can stop its work' :
      riskOfJobs(status) ?? `survives the failure of any ${failures === 1 ? noun : amount(failures, noun)}`;
  const paused = [...new Set(status.pauses.map(({ name }) => name))];
  const leaders = leadersOf(singles, sets, labelsOf(without, shards, quoted), elections.length, paused);
  const worst = mesh.findings.find(({ severity, code }) => severity !== 'info' || code === 'host_silent');
  const state = verdictOf(worst, status.worker);
  const saysItAll = state === 'lacks a leader' && leaders === 'no node leads';
  const up = all.filter(({ isVoter, isHeard }) => isVoter && isHeard).length;
  const voters = `${up} of ${amount(status.voters, 'voter')} ${up === 1 ? 'is' : 'are'} up`;
  return {
    isLive: true,
    verdict: !worst ? 'good' : worst.severity === 'critical' ? 'bad' : 'risk',
    title: `The mesh ${quoted(status.cluster)} ${state}${saysItAll ? '' : `; ${leaders}`}`,
    text: !status.worker ? `As ${status.node} sees it, ${voters}. The mesh ${forecast}.` :
      `This host is a worker.${ownWorkOf(status)} The page of a voter has the history and the forecast.`,
    findings: mesh.causes,
    leaders: singles.filter((election) => isWanted(election) || !isScheduled(election)).map((election) => ({
      name: election.name,
      leader: election.leader,
      unheard: election.unheard_leader,
      token: election.token,
      waiting: [...waitingWorkers(status, election), ...election.candidates.filter((name) => name !== election.leader)],
      ofProcesses: election.candidate === 'session',
      isIdle: !isWanted(election),
      isLacking: without.includes(election.name),
      isPaused: election.paused,
      metadata: metadataFor((name) => name === election.name),
    })),
    sets,
    jobs: jobsOf(mesh),
    until,
    nodes: [...nodes, ...(status.workers ? [workersLane] : [])],
    hosts: [...all, ...workersOf(mesh, shards)],
    workers: eachWorkerOf(mesh, shards),
    hasHistory: !status.worker,
    away: all.filter(({ isHeard }) => !isHeard).map(({ name, since }) => ({
      node: name, from: since === null ? 0 : until - since * millisecond, until,
    })),
    marks: mesh.changes.filter(({ planned, previous }) => previous && !planned).map((change) => ({
      node: change.previous, election: change.election, at: endOf(change), text: change.sentence,
    })).concat(timelines.flatMap(({ marks }) => marks)),
    elections,
    note: `${status.node} serves this page, with bellwether ${status.version}.`,
  };
}

// `without` has the labels of what lacks a leader.
function leadersOf(singles, sets, without, elections, paused) {
  const named = (labels) => (elections === 1 && sets.length === 0 ? '' : ` ${joined(labels)}`);
  if (without.length > 0) return `no node leads${named(without)}`;
  const ledBy = [...grouped(singles.filter(({ leader }) => leader !== null), ({ leader }) => leader)];
  const parts = ledBy.length > 3 ? ['each election with a candidate has one leader'] :
    ledBy.map(([leader, led]) => `${leader} leads${named(led.map(({ name }) => quoted(name)))}`);
  const owned = sets.reduce((sum, { owners }) => sum + owners.filter(Boolean).length, 0);
  if (owned > 0) parts.push(`${amount(owned, 'shard')} ${owned === 1 ? 'has' : 'have'} an owner`);
  if (singles.some((each) => each.unheard_leader) || sets.some(({ isUnheard }) => isUnheard)) {
    parts.push('a node that is not heard here may lead');
  }
  if (paused.length > 0) parts.push(`${joined(paused.map(quoted))} ${paused.length === 1 ? 'is' : 'are'} paused`);
  return parts.join('; ') || 'no election has a candidate';
}

// When the leader before was there for the last time.
const endOf = ({ unix_ms: at, gap_us: gap, leader }) => at * millisecond - (leader ? gap ?? 0 : 0);

// /mesh has only the newest changes of all elections together, so a busy lock can push out those of other work. If the
// list is full, the page knows no leader from before its oldest entry.
const mostChanges = 100;
const knownSince = (all, isFull = all.length >= mostChanges) => (isFull ? all.at(-1).unix_ms * millisecond : 0);
const noteOfOlder = (since, name) => (since === 0 ? '' :
  `This page knows no change before ${moment(since)}. \`bellwether history --election ${name}\` has more.`);

function electionOf(election, allChanges, now) {
  const since = knownSince(allChanges);
  const newestFirst = allChanges.filter((change) => change.election === election.name);
  const led = [];
  const gaps = [];
  let until = now;
  for (const change of newestFirst) {
    const at = change.unix_ms * millisecond;
    if (change.leader) led.push({ node: change.leader, from: at, until, token: change.token });
    if (wantsLeader(change.cause) && (!change.leader || change.gap_us > 0)) {
      const isBound = isGapABound(change.cause);
      gaps.push({ from: endOf(change), until: change.leader ? at : until, kind: 'gap', isBound });
    }
    until = endOf(change);
  }
  const first = newestFirst.length > 0 ? newestFirst.at(-1).previous : election.leader;
  const token = newestFirst.length > 0 ? undefined : election.token;
  if (first && since < until) led.push({ node: first, from: since, until, token });
  return {
    name: election.name,
    since,
    text: noteOfOlder(since, election.name),
    led,
    gaps,
    changes: newestFirst.filter(({ leader }) => leader).reverse().map(changeOf),
  };
}

// All count from the same moment, as the axis of the drawing does.
function stagesOf({ previous, leader, gap_us: gap, detection_us: detection, announce_us: announce }) {
  if (!previous || gap === null) return '';
  const stages = [[`${leader} asked for votes`, detection], [`${leader} led`, gap],
    ['and the other nodes knew it', announce === null ? null : gap + announce]];
  const exact = (time) => (time >= second && time < minute ? `${(time / second).toFixed(3)} s` : length(time));
  const measured = stages.filter(([, time]) => time !== null).map(([text, time]) => `${text} after ${exact(time)}`);
  return `Counted from the last sign of ${previous} as the leader, ${measured.join(', ')}.`;
}

function changeOf(change) {
  const at = change.unix_ms * millisecond;
  const gap = change.gap_us ?? 0;
  const margin = Math.max(20 * millisecond, gap / 3);
  const votes = change.vote_us === null ? [] : change.votes.filter((vote) =>
    vote.verdict === 'granted' && vote.candidate === change.leader && vote.after_us !== null);
  return {
    at,
    gap,
    isBound: isGapABound(change.cause),
    isFault: Boolean(change.previous) && !change.planned,
    leader: change.leader,
    text: change.sentence,
    details: stagesOf(change),
    view: {
      from: at - gap - margin,
      until: at + margin,
      zero: at - gap,
      told: votes.map((vote) => ({ node: vote.voter, at: at - change.vote_us + vote.after_us })),
      word: 'votes',
    },
  };
}

// Metadata may have numbers of 64 bits, which JavaScript would round.
const keepDigits = (key, value, context) =>
  (typeof value === 'number' && !Number.isSafeInteger(value) ? context?.source ?? value : value);

async function follow() {
  let shown;
  let heardAt = Date.now();
  for (;;) {
    try {
      const answer = await fetch('mesh', { signal: AbortSignal.timeout(5000) });
      const mesh = JSON.parse(await answer.text(), keepDigits);
      if (!answer.ok) throw new Error(mesh.error);
      await askRuns();
      const drawing = drawingOf(mesh);
      const states = drawing.hosts.map(({ since, ...host }) => host);
      const words = JSON.stringify([drawing.leaders, drawing.sets, drawing.jobs, states, mesh.changes,
        mesh.shard_events, listed]);
      if (words === shown) move(drawing);
      else show(drawing);
      shown = words;
      heardAt = Date.now();
      document.querySelector('.silence')?.remove();
    } catch (error) {
      const silence = `No answer for ${length((Date.now() - heardAt) * millisecond)}: ${error.message}`;
      document.querySelector('.silence')?.remove();
      document.querySelector('main').prepend(html('p', { class: 'silence', role: 'alert' }, silence));
      document.querySelector('header')?.replaceWith(
        verdict({ verdict: 'bad', title: 'This node does not answer', text: 'Below is what it said last.' }));
    }
    await new Promise((resolve) => { setTimeout(resolve, askEvery); });
    while (document.hidden) {
      await new Promise((resolve) => { document.addEventListener('visibilitychange', resolve, { once: true }); });
    }
  }
}
