// The scheduled jobs: the last run of each, and what is wrong with it.

// As `bellwether status` says it.
function outcomeOf({ result, exit_status: status }) {
  const text = { failed: `failed (${status})`, claimed: 'start unknown', unknown: 'end unknown' }[result] ?? result;
  return { outcome: text, isBad: ['failed', 'interrupted', 'claimed', 'unknown'].includes(result) };
}

const findingsOfJob = (name, findings) => findings.filter(({ elections }) => elections.includes(name))
  .map(({ severity, sentence }) => ({ severity, text: headlineOf(sentence) }));

function jobsOf({ status, findings }) {
  return status.jobs.map((job) => {
    const isMissed = job.missed_slot !== 0 && job.missed_slot >= job.slot && job.result !== 'running';
    const run = isMissed ? { slot: job.missed_slot_text, outcome: 'missed', isBad: true, host: '' } :
      !job.host ? { slot: '', outcome: 'not run yet', host: '' } :
        { slot: job.slot_text, host: job.host, ...outcomeOf(job) };
    return { name: job.election, ...run, findings: findingsOfJob(job.election, findings) };
  });
}

// Of many jobs, those with a fault come first.
function jobTable(all) {
  const isWell = ({ isBad, findings }) => !isBad && findings.every(({ severity }) => severity === 'info');
  const sorted = all.length <= mostRows ? all : [...all].sort((a, b) => isWell(a) - isWell(b));
  const rows = sorted.map(({ name, slot, host, outcome, isBad, findings }) => html('tr', {},
    html('th', { scope: 'row' }, name),
    html('td', {}, slot),
    html('td', {}, host),
    html('td', {}, html('span', { class: isBad ? 'bad' : '' }, outcome),
      ...findings.slice(0, 2).map(({ text }) => html('small', {}, text)))));
  return shortTable('jobs', ['job', 'last run', 'host', 'outcome'], rows, 'job');
}
