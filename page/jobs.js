// The scheduled jobs: the last run of each, what is wrong with it, and the past runs of one.

// Of many jobs, those with a fault come first.
function jobTable({ verdicts: { jobs }, findings }) {
  const findingsOf = (name) => findings.filter(({ elections }) => elections.includes(name));
  const isWell = ({ name, outcome }) =>
    !isTrouble(outcome) && findingsOf(name).every(({ severity }) => severity === 'info');
  const rows = ranked(jobs, isWell).map(({ name, slot, host, outcome }) => [name, slot, host,
    [remark(outcome), findingsOf(name).slice(0, 2).map(({ sentence }) => html('small', {}, headlineOf(sentence)))]]);
  return jobs.length > 0 && tableSection('jobs', 'Scheduled jobs',
    shortTable('jobs', ['job', 'last due at', 'host', 'outcome'], rows, 'job'));
}

function runRow({ slot_text: slot, host, started_text: start, duration_s: seconds, outcome }) {
  return [slot, host, start, seconds === null ? '' : seconds === 0 ? '0 s' : length(seconds * second), remark(outcome)];
}

// `asked` is the question for the runs of the chosen job. Until its answer comes, it still has those of the job before.
function runTable({ status, verdicts: { jobs } }, asked, isSilent) {
  if (jobs.length === 0) return [];
  const names = [['choose a job', ''], ...jobs.map(({ name }) => [name, name])];
  const job = jobs.some(({ name }) => name === chosen.job) ? chosen.job : '';
  const runs = asked.name === job ?
    [lagOf(asked, 'runs'),
      shortTable('runs', ['slot', 'host', 'start', 'duration', 'result'], asked.reply?.runs.map(runRow) ?? [], 'run')] :
    html('p', { class: isSilent ? 'bad' : undefined, 'data-key': 'lag' },
      isSilent ? `${status.node} cannot list these runs now.` : `${status.node} has not listed these runs yet.`);
  return [
    html('section', { class: 'choices of-runs', 'data-key': 'choice of job' },
      choice('Show past runs:', names, job, (name) => choose({ job: name }))),
    job && tableSection('runs', `Runs of ${quoted(job)}`, runs),
  ];
}
