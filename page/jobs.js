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

const clockTolerance = 300;  // Seconds.

// As `bellwether forecast` judges it: a job starts only if a majority of the voters can write its record, and their
// clocks agree. Returns the names of the voters that the jobs cannot spare, or null if they lack that majority now.
function votersThatJobsNeed(status) {
  if (status.jobs.length === 0) return [];
  const isUp = ({ heard_ago_ms: ago, silent, leaving }) => ago !== null && ago < status.lease_ms && !silent && !leaving;
  const canWrite = ({ troubles = [] }) => !troubles.some(({ code }) => code === 'disk_full' || code === 'disk_fails');
  const writers = [{ ...status, name: status.node }, ...status.peers.filter(isUp)]
    .filter((host) => host.voter && (host.votes || !host.new_state) && canWrite(host))
    .map(({ name, unix_s: time }) => ({ name, time: time || status.unix_s }));  // 0 until that peer has answered.
  const hasMajority = (voters) => voters.some((witness) =>
    voters.filter(({ time }) => Math.abs(time - witness.time) <= clockTolerance).length >= status.quorum);
  if (!hasMajority(writers)) return null;
  return writers.filter((voter) => !hasMajority(writers.filter((other) => other !== voter))).map(({ name }) => name);
}

// What follows "The mesh", or null if the jobs can spare any one voter.
function riskOfJobs(status) {
  const needed = votersThatJobsNeed(status);
  if (needed === null) return 'may start no scheduled job now';
  return needed.length === 0 ? null : `may need ${joined(needed.sort())} to start its scheduled jobs`;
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
  return shortTable('jobs', 'Scheduled jobs', ['job', 'last due at', 'host', 'outcome'], rows, 'job');
}

const listed = { job: '', runs: [] };  // Of the job that the reader has chosen.

// If the node does not answer, the list stays as it is.
async function askRuns() {
  const { job } = listed;
  if (!job) return;
  const reply = await fetch(`runs/${job}`, { signal: AbortSignal.timeout(5000) })
    .then((answer) => answer.json()).catch(() => ({}));
  if (reply.election === listed.job) listed.runs = reply.runs;
}

// As `bellwether jobs NAME` says it.
function runRow(run) {
  const [gap, likewise] = { not_called: ['not called', 'nor'], paused: ['paused', 'also'] }[run.result] ?? [];
  const { outcome, isBad } = !gap ? outcomeOf(run) :
    { outcome: run.slots === 1 ? gap : `${gap}, ${likewise} in the next ${amount(run.slots - 1, 'slot')}` };
  const took = run.duration_s === null ? '' : run.duration_s === 0 ? '0 s' : length(run.duration_s * second);
  const cause = run.result === 'missed' ? run.cause : run.cause?.replaceAll('_', ' ');
  return html('tr', {},
    html('th', { scope: 'row' }, run.slot_text),
    ...[run.host, run.started_text, took].map((text) => html('td', {}, text ?? '')),
    html('td', {}, html('span', { class: isBad || run.result === 'missed' ? 'bad' : '' }, outcome),
      ...(cause ? [html('small', {}, cause)] : [])));
}

function runTable(jobs, redraw) {
  if (jobs.length === 0) return [];
  const choose = async (job) => {
    Object.assign(listed, { job, runs: [] });
    await askRuns();
    redraw();
  };
  const names = [['choose a job', ''], ...jobs.map(({ name }) => [name, name])];
  return [html('section', { class: 'choices of-runs' }, choice('Show past runs:', names, listed.job, choose)),
    ...shortTable('runs', `Runs of ${quoted(listed.job)}`, ['slot', 'host', 'start', 'duration', 'result'],
      listed.runs.map(runRow), 'run')];
}
