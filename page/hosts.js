// Who hears whom, and what would happen if a host failed.

function hosts(all) {
  // A worker makes no forecast, nor does a voter without a majority.
  const hasForecast = all.some(({ failure }) => failure !== '');
  const rows = all.map(({ name, state, hears, failure, isWell, isRisk }) => html('tr', {},
    html('th', { scope: 'row' }, name),
    html('td', { class: isWell ? '' : 'bad' }, state),
    html('td', {}, ...(hears ? [hears] : [])),
    ...(hasForecast ? [html('td', { class: isRisk ? 'bad' : '' }, ...(failure ? [failure] : []))] : [])));
  const heads = ['host', 'state', 'hears', ...(hasForecast ? ['if it fails'] : [])]
    .map((text) => html('th', { scope: 'col' }, text));
  return html('section', { class: 'wide' }, html('h2', {}, 'Hosts'), html('table', { class: 'hosts' },
    html('thead', {}, html('tr', {}, ...heads)), html('tbody', {}, ...rows)));
}

// A lock that no other host waits for needs no leader after its holder.
function losesWork(successions, { elections }, leavesMajority = true) {
  const isUnwanted = ({ lock, leader, candidates, ready_workers: workers }) =>
    leavesMajority && lock && !workers && candidates.every((name) => name === leader);
  const unwanted = new Set(elections.filter(isUnwanted).map(({ name }) => name));
  return successions.some(({ election, next }) => next === null && !unwanted.has(election));
}

// What the answer of /mesh says of each.
function hostsOf({ status, forecast, unix_ms: now }, shards) {
  const isHeard = ({ heard_ago_ms: ago, silent }) => ago !== null && ago < status.lease_ms && !silent;
  // For a lease, the other hosts still say that they hear a host that has died.
  const isInDoubt = ({ heard_ago_ms: ago, silent }) => silent && ago !== null && ago < status.lease_ms;
  const self = {
    ...status,
    name: status.node,
    heard_ago_ms: 0,
    link_up: true,
    hears: status.peers.filter(isHeard).map(({ name }) => name),
  };
  const all = [self, ...status.peers].sort((a, b) => b.priority - a.priority);
  return all.map((host) => {
    const others = all.filter(({ name, voter }) => voter && name !== host.name);
    const isAlone = !others.some(({ name }) => host.hears.includes(name));
    const missed = others.filter((other) => !host.hears.includes(other.name) || isInDoubt(other))
      .map(({ name }) => (host.hears.includes(name) ? `perhaps ${name}` : name));
    const successions = forecast.if_it_fails[host.name] ?? [];
    const hasForecast = !status.worker && isHeard(host) && (!status.voter || status.quorum_linked);
    const state = stateOf(host, status, isHeard(host), now, shards);
    // Without a voter to spare, the elections stop, too, and the row says that.
    const stopsJobs = status.linked > status.quorum && votersThatJobsNeed(status)?.includes(host.name);
    return {
      name: host.name,
      since: host.heard_ago_ms,
      isVoter: host.voter,
      isHeard: isHeard(host),
      isWell: state.isWell,
      state: state.text,
      hears: !isHeard(host) ? '' : isAlone ? 'no other voter' :
        missed.length === 0 ? 'all others' : `all but ${joined(missed, Infinity)}`,
      failure: !hasForecast ? '' :
        failureOf(successions, status, shards) + (stopsJobs ? '; scheduled jobs may not start' : ''),
      isRisk: losesWork(successions, status, !host.voter || status.linked > status.quorum),
    };
  });
}

// One row for all workers, however many there are.
function workersOf({ status, forecast }, shards) {
  if (!status.workers || status.worker) return [];
  const { count, limit, named, obstacles } = status.workers;
  const leading = named.filter(({ leads }) => leads.length > 0);
  const missing = [...new Set(named.flatMap(({ misses }) => misses))].map((voter) => {
    const names = named.filter(({ misses }) => misses.includes(voter)).map(({ name }) => name);
    return `${joined(names)} ${names.length === 1 ? 'misses' : 'miss'} ${voter}`;
  });
  // The table of sets has the shards.
  const serving = leading.map(({ name, leads }) => ({ name, leads: leads.filter((each) => !shards.has(each)) }))
    .filter(({ leads }) => leads.length > 0);
  const troubled = new Set(obstacles.filter(({ fault }) => fault !== 'old_key').flatMap(({ workers }) => workers));
  const silent = named.filter(({ silent_for_ms: span }) => span > 0).length;
  const trouble = (silent === 0 ? '' : `, ${silent} silent`) +
    (troubled.size === 0 ? '' : `, ${troubled.size} with an obstacle`);
  const work = serving.length > 3 ? [`${joined(serving.map(({ name }) => name))} lead`] :
    serving.map(({ name, leads }) => `${name} leads ${joined(leads.map(quoted))}`);
  const successions = leading.flatMap(({ name }) => forecast.if_it_fails[name] ?? []);
  return [{
    name: 'workers',
    isWell: missing.length === 0 && trouble === '',
    state: [limit === 0 ? 'not served here' : `${count} of at most ${limit}${trouble}`, ...work].join('; '),
    hears: missing.join('; ') || (count === 0 ? '' : 'the voters that serve them'),
    failure: failureOf(successions, status, shards),
    isRisk: losesWork(successions, status),
  }];
}

const faultWords = {
  no_majority: () => 'reaches no majority',
  drained: () => 'drained',
  unfit: () => 'fails its check',
  check_fails: ({ work }) => `fails the check of ${work}`,
  work_fails: ({ work }) => `${work} fails there`,
  wrong_clock: ({ detail }) => `its clock is ${detail} this node's`,
  crashes: () => 'keeps crashing',
  old_key: () => 'uses the old key',
  trouble: ({ work }) => `reports ${work}`,
};

// Each worker that this voter hears. Those with an obstacle come first, and idle ones last.
function eachWorkerOf({ status }, shards) {
  if (!status.workers || status.worker) return [];
  const { names, named, obstacles } = status.workers;
  const rows = names.map((name) => {
    const own = named.find((each) => each.name === name) ?? { leads: [], misses: [] };
    const faults = obstacles.filter(({ fault, workers }) => fault in faultWords && workers.includes(name))
      .map((obstacle) => faultWords[obstacle.fault](obstacle));
    if (own.silent_for_ms > 0) faults.unshift('silent');
    if (own.misses.length > 0) faults.push(`misses ${joined(own.misses)}`);
    return { name, faults, work: own.leads.length === 0 ? '' : joined(labelsOf(own.leads, shards)) };
  });
  const rank = ({ faults, work }) => (faults.length > 0 ? 0 : work ? 1 : 2);
  return rows.sort((a, b) => rank(a) - rank(b));
}

function workerRow({ name, faults, work }) {
  return html('tr', {},
    html('th', { scope: 'row' }, name),
    html('td', { class: faults.length === 0 ? '' : 'bad' }, faults.join('; ') || 'well'),
    html('td', {}, ...(work ? [work] : [])));
}

const workerTable = (all) =>
  shortTable('workers', 'Workers', ['worker', 'state', 'leads'], all.map(workerRow), 'worker');

// As in: Here, "mail" fails and "orders" works.
function ownWorkOf({ work }) {
  const verbs = { untried: 'has not run for long yet', works: 'works', fails: 'fails' };
  const all = work.filter(({ sessions, standing }) => sessions > 0 || standing === 'fails')
    .map(({ name, standing }) => `${quoted(name)} ${verbs[standing]}`);
  return all.length === 0 ? '' : ` Here, ${joined(all, Infinity)}.`;
}

// Only a voter that serves them knows how many there are.
function waitingWorkers({ workers }, { ready_workers: count = 0 }) {
  return count === 0 ? [] : [workers.limit === 0 ? 'workers' : amount(count, 'worker')];
}

function stateOf(host, status, isHeard, now, shards) {
  const led = status.elections.filter(({ leader }) => leader === host.name).map(({ name }) => name);
  const bad = (text) => ({ text, isWell: false });
  if (host.link_fault === 'too_old') return bad('is too old');
  if (host.heard_ago_ms === null) return bad('was never heard');
  if (!isHeard) return bad(`silent since ${moment((now - host.heard_ago_ms) * millisecond).slice(0, 16)}`);
  if (host.other_mesh) return bad('is of another mesh');
  if (host.rival_list) return bad('has a rival list of voters');
  // No node hears an observer.
  if ((status.voter || status.worker) && !host.link_up) return bad('does not hear this node');
  const well = (text) => ({ text, isWell: true });
  const work = status.elections.length === 1 ? '' : ` ${joined(labelsOf(led, shards, quoted))}`;
  if (led.length > 0) return well(`leads${work}`);
  if (host.leaving) return bad('shuts down');
  if (host.draining) return bad('drained');
  if (host.unfit) return bad('fails its check');
  if (host.voter && !host.votes) return bad('does not vote yet');
  if (host.voter && host.quorum_linked === false) return bad('up, but without a majority');
  return well(host.voter || host.worker ? 'up' : 'observes');
}

// As in: b would lead "default"; shards of "orders" then: b has 6, c has 6
function failureOf(successions, status, shards) {
  if (successions.length === 0) return 'all leaders stay';
  const setOf = ({ election, next }) => (next === null ? undefined : shards.get(election)?.set);
  const led = grouped(successions.filter((each) => !setOf(each)), ({ next }) => next);
  const what = (changes) => (status.elections.length === 1 ? '' :
    ` ${joined(labelsOf(changes.map(({ election }) => election), shards, quoted))}`);
  const shares = [...new Set(successions.map(setOf))].filter(Boolean).map((set) => {
    if (successions.some((each) => setOf(each) === set && each.next === anyWorker)) {
      return `workers take over its shards of ${quoted(set.name)}`;
    }
    const owners = [...set.owners];
    for (const { election, next } of successions) {
      if (shards.get(election)?.set === set) owners[shards.get(election).shard] = next;
    }
    return `shards of ${quoted(set.name)} then: ${sharesText(owners, [], workerNamesOf(status))}`;
  });
  if (shares.length > 3) shares.splice(2, Infinity, `${shares.length - 2} more sets move`);
  return [...[...led].map(([next, changes]) => `${next ?? 'no node'} would lead${what(changes)}`), ...shares]
    .join('; ');
}
