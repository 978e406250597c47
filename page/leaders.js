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

const named = (all, wanted) => all.find(({ name }) => name === wanted);

// For each host by name, the numbers of its shards.
function sharesOf(owners) {
  const shares = grouped(owners.keys(), (shard) => owners[shard]);
  return [...shares].filter(([host]) => host).sort(([a], [b]) => (a < b ? -1 : 1));
}

// A service that runs nowhere must not look like a lock that is free.
const stressed = (judged, isMissed) => (isMissed && !isTrouble(judged) ? { ...judged, tone: 'risk' } : judged);

function electionRow({ status, metadata }, { name, leader: judged, reason, missed, taken, waiting: callers }) {
  const { leader, token, candidate, candidates, ready_workers: ready } = named(status.elections, name);
  // Only a voter that serves the workers knows how many there are.
  const workers = ready ? [status.workers.limit === 0 ? 'workers' : amount(ready, 'worker')] : [];
  const waiting = joined([...workers, ...candidates.filter((each) => each !== leader)], 5, ', ') ||
    (isWaking(status) ? '' : 'none');
  if (leader === null) {
    return [name, remark(isTrouble(judged) ? judged : stressed({ text: reason }, missed)), '', waiting];
  }
  const own = metadata.filter(({ elections }) => elections.includes(name)).map(({ value }) => metadataOf(name, value));
  if (taken) {
    const holder = [`a process on ${leader}`, html('div', { class: 'taken' }, taken), own];
    return [name, holder, String(token), callers.length > 0 ? `waiting: ${joined(callers, 5, ', ')}` : 'none'];
  }
  return [name, [candidate === 'session' ? `a process on ${leader}` : leader, own], String(token), waiting];
}

function setRow({ status, metadata }, { name, owners: judged, missed }) {
  const { owners } = named(status.shard_sets, name);
  const shards = new Set(status.elections.filter(({ set }) => set === name).map((shard) => shard.name));
  const ofHost = ([host, own]) => html('div', { class: 'share', 'data-key': host },
    `${host}: ${own.length === 1 ? 'shard' : 'shards'} ${own.join(', ')}`,
    metadata.filter(({ leader, elections }) => leader === host && elections.some((each) => shards.has(each)))
      .map(({ value }, index) => metadataOf(index, value)));
  const shares = sharesOf(owners).map(ofHost);
  const summary = remark(stressed(judged, missed));
  // A fold that went away for a moment would come back closed.
  return [name, amount(owners.length, 'shard'),
    shares.length > 0 || isWaking(status) ? folded('shares', summary, shares) : summary];
}

// What lacks a leader comes first, then a lock whose holder may hang, and what needs no leader last.
const needOf = ({ missed, awaited, idle }) => (missed ? 0 : awaited ? 1 : idle ? 3 : 2);

// Between its runs, a scheduled job is only in the table of jobs.
function leaderTable(mesh) {
  const all = mesh.verdicts.elections.filter(({ name, idle }) => !idle || !named(mesh.verdicts.jobs, name));
  const rows = ranked(all, needOf).map((each) => electionRow(mesh, each));
  return rows.length > 0 && tableSection('leaders', 'Elections',
    shortTable('leaders', ['election', 'leader', 'fencing token', 'other candidates'], rows, 'election'));
}

function setTable(mesh) {
  const rows = ranked(mesh.verdicts.sets, needOf).map((each) => setRow(mesh, each));
  return rows.length > 0 && tableSection('sets', 'Sets of shards',
    shortTable('sets', ['set', 'size', 'shards per owner'], rows, 'set'));
}
