// The nodes and the workers: their states, their work, and what would happen if one failed.

// A worker makes no forecast.
function hostTable({ hosts, doubt }) {
  const hasForecast = hosts.some((host) => host.if_it_fails);
  const rows = hosts.map(({ name, state, leads, hears, if_it_fails: failure }) =>
    [name, remark(state), leads, hears && remark(hears), ...(hasForecast ? [failure && remark(failure)] : [])]);
  const heads = ['host', 'state', 'leads', 'hears', ...(hasForecast ? ['if it fails'] : [])];
  return tableSection('hosts', 'Hosts', table('hosts', heads, rows), doubt && html('p', {}, doubt));
}

// Those with an obstacle come first, and idle ones last.
function workerTable({ workers, all_workers: summary }) {
  const rank = ({ state, leads }) => (isTrouble(state) ? 0 : leads ? 1 : 2);
  const rows = [...workers].sort((a, b) => rank(a) - rank(b))
    .map(({ name, state, leads, if_it_fails: failure }) => [name, remark(state), leads, failure && remark(failure)]);
  return summary && tableSection('workers', 'Workers', html('p', {}, withCommands(summary)),
    shortTable('workers', ['worker', 'state', 'leads', 'if it fails'], rows, 'worker'));
}
