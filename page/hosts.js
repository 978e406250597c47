// Who hears whom, and what would happen if a host failed.

function hosts(all) {
  const rows = all.map(({ name, state, hears, failure, isWell, isRisk }) => html('tr', {},
    html('th', { scope: 'row' }, name),
    html('td', { class: isWell ? '' : 'bad' }, state),
    html('td', {}, hears),
    html('td', { class: isRisk ? 'bad' : '' }, failure)));
  const heads = ['host', 'now', 'hears', 'if it fails'].map((text) => html('th', { scope: 'col' }, text));
  return html('section', { class: 'wide' }, html('table', { class: 'hosts' },
    html('thead', {}, html('tr', {}, ...heads)), html('tbody', {}, ...rows)));
}

// What the answer of /mesh says of each.
function hostsOf({ status, forecast, unix_ms: now }) {
  const isHeard = ({ heard_ago_ms: ago }) => ago !== null && ago < status.lease_ms;
  const self = {
    ...status,
    name: status.node,
    heard_ago_ms: 0,
    link_up: true,
    hears: status.peers.filter(isHeard).map(({ name }) => name),
  };
  const all = [self, ...status.peers].sort((a, b) => b.priority - a.priority);
  return all.map((host) => {
    const missed = all.filter(({ name, voter }) => voter && name !== host.name && !host.hears.includes(name))
      .map(({ name }) => name);
    const successions = forecast.if_it_fails[host.name] ?? [];
    const state = stateOf(host, status, isHeard(host), now);
    return {
      name: host.name,
      since: host.heard_ago_ms,
      isHeard: isHeard(host),
      isWell: state.isWell,
      state: state.text,
      hears: !isHeard(host) ? '' : missed.length === 0 ? 'all others' : `all but ${missed.join(', ')}`,
      failure: failureOf(successions, status.elections.length),
      isRisk: successions.some(({ next }) => next === null),
    };
  });
}

function stateOf(host, status, isHeard, now) {
  const led = status.elections.filter(({ leader }) => leader === host.name).map(({ name }) => name);
  const bad = (text) => ({ text, isWell: false });
  if (host.heard_ago_ms === null) return bad('was never heard');
  if (!isHeard) return bad(`silent since ${moment((now - host.heard_ago_ms) * millisecond).slice(0, 16)}`);
  if (host.other_mesh) return bad('is of another mesh');
  if (host.rival_list) return bad('has a rival list of voters');
  if (status.voter && !host.link_up) return bad('does not hear this node');  // No node hears an observer.
  const well = (text) => ({ text, isWell: true });
  if (led.length > 0) return well(status.elections.length === 1 ? 'leads' : `leads ${led.join(', ')}`);
  if (host.leaving) return bad('shuts down');
  if (host.draining) return bad('drained');
  if (host.unfit) return bad('fails its check');
  if (host.voter && !host.votes) return bad('does not vote yet');
  return well(host.voter ? 'follows' : 'observes');
}

function failureOf(successions, elections) {
  if (successions.length === 0) return 'no change';
  const led = new Map();
  for (const { election, next } of successions) led.set(next, [...(led.get(next) ?? []), election]);
  const what = (names) => (elections === 1 ? '' : ` ${names.join(', ')}`);
  return [...led].map(([next, names]) => `${next ?? 'no node'} leads${what(names)}`).join('; ');
}
