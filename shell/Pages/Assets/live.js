// The page of a gate: the cluster and its jobs, or one job. The address after # says which.
const pause = milliseconds => new Promise(done => setTimeout(done, milliseconds));
const refreshMs = 2000;
const answerMs = 10000;

class ApiError extends Error {}

// Asks the gate. Without a valid token it asks the user for one first, if the gate wants any.
// It has to answer in time, unless the answer is a stream.
async function ask(path, options = {}, isStream = false) {
  const token = sessionStorage.getItem('token');
  const headers = { ...options.headers, ...token ? { Authorization: `Bearer ${token}` } : {} };
  let response;
  try {
    const limit = isStream ? [] : [AbortSignal.timeout(answerMs)];
    response = await fetch(path, { ...options, headers, signal: AbortSignal.any([options.signal, ...limit]) });
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    throw new ApiError('The gate does not answer. Trying again.');
  }
  if (response.status === 401) {
    await askForToken();
    return ask(path, options, isStream);
  }
  if (response.ok) return response;
  const problem = await response.json().catch(() => null);
  throw new ApiError(problem?.detail ?? `The gate answered with status ${response.status}.`);
}

const read = async (path, signal) => (await ask(path, { signal })).json();

let asked = null;
function askForToken() {
  return asked ??= new Promise(done => {
    const input = el('input', { type: 'password', autocomplete: 'off', 'aria-label': 'Token', required: true });
    const form = el('form', { class: 'panel bar', onsubmit: event => {
      event.preventDefault();
      sessionStorage.setItem('token', input.value.trim());
      form.remove();
      asked = null;
      done();
    } }, el('span', {}, 'This cluster needs a token:'), input, el('button', {}, 'Continue'));
    document.querySelector('main').before(form);
    input.focus();
  });
}

// Yields the events of a job until it has ended; comes back by itself when the connection breaks.
async function* eventsOf(id, signal, onTrouble) {
  let last = '';
  while (true) {
    try {
      const headers = last ? { 'Last-Event-ID': last } : {};
      const response = await ask(`/v1/jobs/${id}/events?report=true`, { headers, signal }, true);
      if (response.status === 204) return;
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let text = '';
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        const blocks = (text + part.value).split('\n\n');
        text = blocks.pop();
        for (const block of blocks) {
          const fields = Object.fromEntries(block.split('\n').map(line => line.split(/: (.*)/s)));
          if (fields.event === 'problem') throw new ApiError(JSON.parse(fields.data).detail);
          if (fields.event !== 'status') continue;
          last = fields.id;
          const status = JSON.parse(fields.data);
          onTrouble(null);
          yield status;
          if (status.isTerminal) return;
        }
      }
    } catch (error) {
      if (signal.aborted) return;
      onTrouble(error instanceof ApiError ? error.message : 'The connection broke. Trying again.');
    }
    await pause(refreshMs);
  }
}

const trouble = el('p', { class: 'warn', role: 'status' });
const onTrouble = text => trouble.replaceChildren(text ?? '');

async function showCluster(main, signal) {
  const datacenters = el('div', { class: 'panels' }), jobs = el('div'), gates = el('div');
  main.replaceChildren(el('h1', {}, 'Cluster'), trouble, datacenters, el('h2', {}, 'Jobs'), jobs,
    el('h2', {}, 'Gates'), gates);
  while (!signal.aborted) {
    try {
      const [cluster, list, routing] = await Promise.all(
        ['/v1/cluster', '/v1/jobs?limit=100', '/v1/routing'].map(path => read(path, signal)));
      if (signal.aborted) return;
      document.title = `${cluster.clusterId} – Hyperscale`;
      const waits = new Map(routing.datacenters.map(each => [each.datacenter, each.wait]));
      datacenters.replaceChildren(...cluster.datacenters.map(each => datacenterPanel(each, waits.get(each.name))));
      jobs.replaceChildren(jobsTable(list));
      gates.replaceChildren(gatesTable(cluster));
      onTrouble(null);
    } catch (error) {
      if (signal.aborted) return;
      onTrouble(error instanceof ApiError ? error.message : 'The gate does not answer. Trying again.');
    }
    await pause(refreshMs);
    while (document.hidden && !signal.aborted) await pause(refreshMs);
  }
}

function datacenterPanel({ name, managers, heard, latencies, health }, wait) {
  if (!heard) return el('section', { class: 'panel' }, el('h3', {}, name),
    el('p', { class: 'warn' }, `No manager has answered yet: ${managers.join(', ')}`));
  const busy = heard.coresTotal - heard.coresFree;
  return el('section', { class: 'panel' }, el('h3', {}, name),
    el('p', {}, `${busy} of ${heard.coresTotal} cores busy, ${heard.workers} ${heard.workers === 1 ? 'worker' : 'workers'}`),
    el('meter', { min: 0, max: Math.max(1, heard.coresTotal), value: busy, 'aria-label': `busy cores of ${name}` }),
    el('p', { class: 'faint' }, [
      heard.queuedWorkflows > 0 ? `${numberText(heard.queuedWorkflows)} workflows wait` : 'nothing waits',
      wait ? wait === '0s' ? 'a new job starts at once' : `a new job would wait ${wait}` : null].filter(Boolean).join('; ')),
    (health?.signals ?? []).map(signal => el('p', { class: signal.state === 'healthy' ? 'faint' : 'warn' },
      `${signal.name}: ${signal.state}${signal.reason && `; ${signal.reason}`}`)),
    health?.prediction ? el('p', { class: 'faint' }, `predicted score ${health.prediction.score.toFixed(2)}; ${health.prediction.reason}`) : '',
    (latencies?.slowTargets ?? []).map(target => el('p', { class: 'warn' }, `${target} answers slower here than elsewhere`)));
}

function jobsTable({ jobs, missing }) {
  if (jobs.length === 0) return el('p', {}, 'No jobs yet. Submit one with ', el('code', {}, 'hyperscale submit FILE'), '.');
  const rows = jobs.map(job => [el('a', { href: `#/jobs/${job.id}` }, job.name),
    badge(job.conclusion ?? job.state, job.errors), errorShareText(job),
    job.reason === job.state ? '' : job.reason, timeText(job.submitted), job.id]);
  const note = missing.length > 0 ? `Without the jobs of ${missing.join(', ')}, which did not answer` : 'Newest first';
  return table(note, ['job', 'conclusion', '#errors', '~why', 'submitted', 'id'], rows);
}

function gatesTable({ gate, gates, replicas, missing }) {
  const rows = gates.map(name => {
    const groups = replicas.find(each => each.gate === name)?.groups ?? [];
    const lag = Math.max(0, ...groups.map(group => group.lag));
    const state = missing.includes(name) ? el('span', { class: 'bad' }, 'does not answer') : el('span', { class: 'good' }, 'answers');
    return [name === gate ? `${name} (this one)` : name, state,
      numberText(groups.filter(group => group.role === 'primary').length), numberText(lag)];
  });
  return table('Ledger groups keep the jobs', ['gate', 'state', '#groups led', '#entries behind'], rows);
}

async function showJob(main, id, signal) {
  const head = el('div'), why = el('div'), view = new ReportView(), seen = [];
  const cancel = el('button', { onclick: () => cancelJob(id, signal) }, 'Cancel job');
  main.replaceChildren(el('nav', {}, el('a', { href: '#/' }, '← All jobs')), trouble, head,
    el('p', { class: 'bar' }, cancel), why, view.element);
  let explained = -Infinity;
  for await (const status of eventsOf(id, signal, onTrouble)) {
    document.title = `${status.name} – Hyperscale`;
    head.replaceChildren(reportHead(status));
    cancel.hidden = status.isTerminal;
    view.show(status, status.isTerminal ? null : recentLatencies(status, seen));
    if (status.isTerminal) why.replaceChildren();
    else if (performance.now() - explained > refreshMs) {
      explained = performance.now();
      explain(id, why, signal);
    }
  }
}

// While a job runs, its timeline has no latencies: those that came with the events stand in for them.
function recentLatencies({ report, recent }, seen) {
  const timeline = report.timeline;
  if (!timeline) return null;
  const start = Date.parse(timeline.start) / 1000, { seconds, intervals } = timeline;
  if (recent) seen.push({ at: start + (intervals.length - 0.5) * seconds, recent });
  const latencies = intervals.map(() => null);
  for (const { at, recent: latency } of seen) latencies[Math.floor((at - start) / seconds)] = latency;
  return latencies.slice(0, intervals.length - 1);
}

async function explain(id, why, signal) {
  let job;
  try {
    job = await read(`/v1/jobs/${id}/explain`, signal);
  } catch (error) {
    if (!signal.aborted) onTrouble(error.message);
    return;
  }
  const rows = job.waits.map(wait => [wait.datacenter || '–', wait.workflow ?? 'all', wait.for === 'running' ? 'runs' : `waits for ${wait.for.replaceAll('_', ' ')}`,
    wait.reason, timeText(wait.since)]);
  const budget = job.retryBudget;
  why.replaceChildren(el('h2', {}, 'What it does now'),
    table(job.completion.when, ['datacenter', 'workflow', 'now', '~why', 'since'], rows),
    el('p', { class: 'faint' }, `${budget.granted} of ${budget.total} retries used.`),
    job.routing.length === 0 ? '' : el('details', {}, el('summary', {}, 'Why these datacenters'),
      el('ul', {}, job.routing.map(line => el('li', {}, line)))));
}

async function cancelJob(id, signal) {
  if (!confirm('Cancel this job? Its load stops in all datacenters.')) return;
  try {
    await ask(`/v1/jobs/${id}`, { method: 'DELETE', signal });
  } catch (error) {
    if (!signal.aborted) onTrouble(error.message);
  }
}

let leaving = new AbortController();
function route() {
  leaving.abort();
  leaving = new AbortController();
  onTrouble(null);
  const main = document.querySelector('main'), id = location.hash.match(/^#\/jobs\/([\w-]+)$/)?.[1];
  if (id) showJob(main, id, leaving.signal);
  else showCluster(main, leaving.signal);
}

addEventListener('hashchange', route);
route();
