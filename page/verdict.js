// The top of the page: who leads, and what is wrong, as the daemon has judged it.

const mostFindings = 3;  // On a phone, the leaders come right below these.

function verdict({ verdict: tone, title, text, findings = [] }) {
  document.title = visible(title);
  const list = (some) => html('ul', { class: 'findings' }, some.map(findingItem));
  const rest = findings.slice(mostFindings);
  return html('header', {}, html('h1', { class: tone }, title), text && html('p', {}, text),
    findings.length > 0 && list(findings.slice(0, mostFindings)),
    rest.length > 0 && folded('findings', amount(rest.length, 'more finding'), list(rest)));
}

const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

function verdictOfMesh({ status, causes, verdicts: { state, work, voters, forecast } }) {
  const outlook = !forecast ? 'The page of a voter has the history and the forecast.' :
    remark({ text: `${capitalized(forecast.text)}.`, tone: forecast.tone === 'good' ? 'plain' : forecast.tone });
  return verdict({
    verdict: state.tone,
    title: `The mesh ${quoted(status.cluster)} ${state.text}${work && `; ${work}`}`,
    text: [`As ${status.node} sees it, ${voters}.`, html('br'), outlook],
    findings: causes,
  });
}

// The headline has a line of its own. A colon in brackets does not end it.
function findingItem({ code, elections, severity, sentence, remedy }) {
  const [, headline, cause] = sentence.match(/^((?:[^(]|\([^)]*\))*?): (.*)$/s) ?? ['', sentence, ''];
  const subject = sentence.split(' ')[0];  // Often a host. The rest may have an age in it.
  return html('li', { class: severity, 'data-key': `${code} ${elections} ${subject}` },
    html('strong', {}, headline), html('div', {}, cause),
    remedy && html('small', {}, 'What to do: ', withCommands(remedy)));
}

const headlineOf = (sentence) => sentence.split(/: | \(/)[0];

const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html('code', {}, part) : part));
