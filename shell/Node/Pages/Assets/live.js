// The page of a gate: the cluster and its jobs, one job, or the runs of a name. The address after # says which.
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
    // Another request may have brought a new token meanwhile.
    if (token === sessionStorage.getItem('token')) await askForToken(token !== null);
    return ask(path, options, isStream);
  }
  if (response.ok) return response;
  const problem = await response.json().catch(() => null);
  throw new ApiError(problem?.detail ?? `The gate responded with status ${response.status}.`);
}

const read = async (path, signal) => (await ask(path, { signal })).json();

let asked = null;
function askForToken(wasWrong) {
  return asked ??= new Promise(done => {
    const input = el('input', { type: 'password', autocomplete: 'off', 'aria-label': 'Token', required: true,
      pattern: '\\s*[!-~]+\\s*', title: 'A token has no spaces, and only ASCII characters.' });
    const prompt = wasWrong
      ? el('span', { class: 'bad', role: 'alert' }, 'This token is not valid. Check that it is complete, or ask the operator for a new one:')
      : el('span', {}, 'This cluster needs a token:');
    const form = el('form', { class: 'panel bar', onsubmit: event => {
      event.preventDefault();
      sessionStorage.setItem('token', input.value.trim());
      form.remove();
      asked = null;
      done();
    } }, prompt, input, el('button', {}, 'Continue'));
    document.querySelector('main').before(form);
    input.focus();
  });
}

// Yields the statuses in a stream of events, each with its id.
async function* statusesIn(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const blocks = (text + part.value).split('\n\n');
    text = blocks.pop();
    for (const block of blocks) {
      const fields = Object.fromEntries(block.split('\n').map(line => line.split(/: (.*)/s)));
      if (fields.event === 'problem') throw new ApiError(JSON.parse(fields.data).detail);
      if (fields.event === 'status') yield [fields.id, JSON.parse(fields.data)];
    }
  }
}

const eventsPath = id => `/v1/jobs/${id}/events?report=true`;

// The present status of a job, with its numbers so far.
async function firstEventOf(id, signal) {
  const closing = new AbortController();
  try {
    const response = await ask(eventsPath(id), { signal: AbortSignal.any([signal, closing.signal]) });
    for await (const [, status] of statusesIn(response)) return status;
  } finally {
    closing.abort();
  }
}

// Yields the events of a job until it has ended; comes back by itself when the connection breaks.
async function* eventsOf(id, signal, onTrouble) {
  let last = '';
  while (true) {
    try {
      const headers = last ? { 'Last-Event-ID': last } : {};
      const response = await ask(eventsPath(id), { headers, signal }, true);
      if (response.status === 204) return;
      for await (const [eventId, status] of statusesIn(response)) {
        last = eventId;
        onTrouble(null);
        yield status;
        if (status.isTerminal) return;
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

// Refreshes a view until the reader leaves it, and tells why that fails.
async function repeat(signal, refresh) {
  while (!signal.aborted) {
    const error = await refresh().then(() => null, reason => reason);
    if (signal.aborted) return;
    onTrouble(error && (error instanceof ApiError ? error.message : 'The gate does not answer. Trying again.'));
    await pause(refreshMs);
    while (document.hidden && !signal.aborted) await pause(refreshMs);
  }
}

// The problems, datacenters and nodes of a cluster.
const nodeRowsMax = 50;
const shareText = share => share === null ? '–' : `${Math.floor(share * 100)}%`;
// '1m5s250ms' as '1m5s'.
const secondsText = duration => duration.replace(/\d+[mun]s/g, '') || '0s';
const agoText = age => age === null ? 'never' : `${secondsText(age)} ago`;

function stateBadge({ state, isProblem }) {
  const isMild = ['degraded', 'pressed', 'overBudget', 'draining', 'certificateEnds', 'authorityEnds'].includes(state);
  const kind = isMild ? 'warn' : isProblem ? 'bad' : { up: 'good', healthy: 'good', busy: 'busy' }[state] ?? 'faint';
  return el('span', { class: `badge ${kind}` }, wordText(state));
}

class ClusterView {
  problems = el('div', { id: 'problems' });
  datacenters = el('div', { class: 'panels' });
  #filter = el('input', { type: 'search', placeholder: 'Name, role, state or version', 'aria-label': 'Find nodes',
    size: 28, oninput: () => this.#showNodes() });
  #all = el('input', { type: 'checkbox', onchange: () => this.#showNodes() });
  #allLabel = el('label', { hidden: true }, this.#all, ' Show all');
  #table = el('div', { id: 'nodes' });
  #cluster = null;
  nodes = el('div', {}, el('p', { class: 'bar' }, this.#filter, this.#allLabel), this.#table);

  show(cluster, routing) {
    this.#cluster = cluster;
    this.problems.replaceChildren(cluster.problems.length === 0 ? el('p', { class: 'good' }, 'No problems.')
      : el('ul', {}, cluster.problems.map(problem => cluster.unknown.includes(problem)
        ? el('li', { class: 'warn' }, `Not known yet: ${problem}`) : el('li', { class: 'bad' }, problem))));
    const waits = new Map(routing.datacenters.map(each => [each.datacenter, each.wait]));
    const rank = ({ state }) => ['degraded', 'unhealthy', 'noWorkers', 'noLeader', 'gone'].indexOf(state);
    this.datacenters.replaceChildren(...[...cluster.datacenters].sort((a, b) => rank(b) - rank(a))
      .map(each => datacenterPanel(each, waits.get(each.name), cluster.nodes)));
    this.#showNodes();
  }

  #showNodes() {
    if (!this.#cluster) return;
    const { gate, nodes, replicas } = this.#cluster, words = this.#filter.value.toLowerCase().split(/\s+/);
    const found = nodes.filter(node => {
      const text = [node.id, node.role, node.datacenter, wordText(node.state), node.version].join(' ').toLowerCase();
      return words.every(word => text.includes(word));
    });
    const shown = this.#all.checked ? found : found.slice(0, nodeRowsMax);
    this.#allLabel.hidden = found.length <= nodeRowsMax;
    const caption = `${shown.length < nodes.length ? `${numberText(shown.length)} of ` : ''}${counted(nodes.length, 'node')}`
      + ` as ${gate} sees them, problems first`;
    const left = this.#table.querySelector('.scroll')?.scrollLeft ?? 0;
    this.#table.replaceChildren(table(caption,
      ['node', 'role', 'datacenter', 'state', 'version', '#cores in use', '#CPU', '#memory', '#last contact', '~note'],
      shown.map(node => nodeRow(node, replicas))));
    this.#table.querySelector('.scroll').scrollLeft = left;
  }
}

function nodeRow(node, replicas) {
  const groups = replicas.find(each => each.gate === node.id)?.groups;
  const lag = Math.max(0, ...(groups ?? []).map(group => group.lag));
  const lead = !groups ? node.leads ? 'leads' : ''
    : `leads ${counted(groups.filter(group => group.role === 'primary').length, 'group')}${lag > 0 ? `, ${numberText(lag)} entries behind` : ''}`;
  return [node.id, node.role, node.datacenter ?? '–', stateBadge(node), node.version ?? '–',
    node.cores === null ? '–' : `${numberText(node.coresUsed)} of ${numberText(node.cores)}`,
    shareText(node.cpuPressure), shareText(node.memoryPressure), agoText(node.lastContact), node.note ?? lead];
}

function datacenterPanel(datacenter, wait, nodes) {
  const { name, state, managers, heard, latencies, health, lastContact } = datacenter;
  const panel = (...lines) => el('section', { class: 'panel' },
    el('div', { class: 'bar' }, el('h3', {}, name), stateBadge(datacenter),
      el('span', { class: 'faint' }, lastContact === null ? 'never heard' : `heard ${agoText(lastContact)}`)), ...lines);
  if (state === 'gone') return panel(el('p', {}, `No manager answers: ${managers.join(', ')}`));
  if (state === 'noLeader' || !heard) return panel(el('p', {}, 'No manager leads it. It needs most of its managers.'));
  const busy = heard.coresTotal - heard.coresFree;
  return panel(
    el('p', {}, `${busy} of ${heard.coresTotal} cores busy, ${counted(heard.workers, 'worker')}`),
    el('meter', { min: 0, max: Math.max(1, heard.coresTotal), value: busy, 'aria-label': `busy cores of ${name}` }),
    el('p', { class: 'faint' }, `CPU ${shareText(datacenter.cpuPressure)}, memory ${shareText(datacenter.memoryPressure)}`),
    el('p', { class: 'faint' }, [
      heard.queuedWorkflows > 0 ? `${counted(heard.queuedWorkflows, 'workflow')} waiting` : 'nothing waits',
      wait ? wait === '0s' ? 'a new job starts at once' : `a new job would wait ${secondsText(wait)}` : null].filter(Boolean).join('; ')),
    (health?.signals ?? []).filter(signal => signal.state !== 'healthy').map(signal =>
      el('p', { class: 'warn' }, `${signal.name}: ${signal.state}${signal.reason && `; ${signal.reason}`}`)),
    (latencies?.findings ?? []).map(finding => el('p', { class: 'warn' }, finding)));
}

async function showCluster(main, signal) {
  const view = new ClusterView(), jobs = el('div', { id: 'jobs' }), running = new RunningJobs();
  let list = null;
  const showList = () => list && replaceKeepingFocus(jobs, jobsTable(list, filter.value, running));
  const filter = el('input', { type: 'search', placeholder: 'Name, conclusion, owner or id', 'aria-label': 'Find jobs',
    size: 28, oninput: showList });
  // A hundred jobs may stand before the nodes.
  const nodes = el('h2', {}, 'Nodes'), toNodes = el('button', { onclick: () => nodes.scrollIntoView() }, 'Go to the nodes');
  main.replaceChildren(el('div', { class: 'bar' }, el('h1', {}, 'Cluster'), toNodes), trouble, view.problems,
    view.datacenters, el('h2', {}, 'Jobs'), el('p', { class: 'bar' }, filter), jobs, nodes, view.nodes);
  // A job whose gates do not answer must not hold up the rest of the page.
  let reading = null;
  await repeat(signal, async () => {
    // A gate without a quorum lists no jobs, and that is when the nodes matter most.
    const showNodes = Promise.all(['/v1/cluster', '/v1/routing'].map(path => read(path, signal)))
      .then(([cluster, routing]) => {
        document.title = `${cluster.clusterId} – Hyperscale`;
        view.show(cluster, routing);
      });
    const showJobs = read('/v1/jobs?limit=100', signal).then(newest => {
      list = newest;
      showList();
      reading ??= running.refresh(findJobs(list.jobs, filter.value), signal).then(() => {
        reading = null;
        showList();
      });
    });
    const error = (await Promise.allSettled([showNodes, showJobs])).find(each => each.reason)?.reason;
    if (error) throw error;
  });
}

// A reader who has moved to a link with the keyboard stays on it, and a scrolled table stays scrolled.
function replaceKeepingFocus(parent, content) {
  const href = parent.contains(document.activeElement) ? document.activeElement.getAttribute('href') : null;
  const left = parent.querySelector('.scroll')?.scrollLeft ?? 0;
  parent.replaceChildren(content);
  parent.querySelector('.scroll')?.scrollTo(left, 0);
  if (href) [...parent.querySelectorAll('a')].find(link => link.getAttribute('href') === href)?.focus({ preventScroll: true });
}

const findJobs = (jobs, wanted) => jobs.filter(job => {
  const text = [job.name, wordText(job.conclusion ?? job.state), job.owner, job.id].join(' ').toLowerCase();
  return wanted.toLowerCase().split(/\s+/).every(word => text.includes(word));
});

// live: what RunningJobs knows of it, if anything.
function jobRow(job, live) {
  const numbers = live?.totals ?? job;
  const why = job.crossed ?? (job.conclusion === 'inconclusive' ? 'too much load is missing' : job.reason === job.state ? '' : job.reason);
  return [el('a', { href: `#/jobs/${job.id}` }, job.name), badge(job.conclusion ?? job.state, job.errors),
    errorShareText(numbers), judgedText(numbers.p95Ms), [live?.progress, why && el('div', {}, why)], job.owner ?? '–', timeText(job.submitted), job.id,
    el('a', { href: runsLink(job.name), 'aria-label': `history of ${job.name}` }, 'history')];
}

function jobsTable({ jobs, missing }, wanted, running) {
  if (jobs.length === 0) return el('p', {}, 'No jobs yet. Submit one with ', el('code', {}, 'hyperscale submit FILE'), '.');
  const found = findJobs(jobs, wanted);
  const note = missing.length > 0 ? `Without the jobs of ${missing.join(', ')}, which did not answer`
    : found.length < jobs.length ? `${found.length} of the newest ${counted(jobs.length, 'job')}` : 'Newest first';
  return table(note, ['job', 'conclusion', '#errors', '#p95 ms', '~progress or reason', 'owner', `submitted (${zoneText()})`, 'id',
    'history'], found.map(job => jobRow(job, running.find(job))));
}

let leaving = new AbortController(), jobPage = null;
function route() {
  const [, id, place] = location.hash.match(/^#\/jobs\/([\w-]+)(?:\/(\w+))?$/) ?? [];
  // A link of the table of contents stays on the page.
  if (id && id === jobPage?.id) return jobPage.goTo(place);
  leaving.abort();
  leaving = new AbortController();
  onTrouble(null);
  const main = document.querySelector('main');
  // Unlike decodeURIComponent, this takes any address that a user types.
  const name = location.hash.startsWith('#/runs/') && new URLSearchParams(`name=${location.hash.slice(7)}`).get('name');
  jobPage = id ? new JobPage(id, leaving.signal) : null;
  if (id) jobPage.follow(main, place);
  else if (name) showRuns(main, name, leaving.signal);
  else showCluster(main, leaving.signal);
}

// A link that the command line has printed can bring a token. It leaves the address at once.
const [linked, linkedToken] = location.hash.split('?token=');
if (linkedToken) {
  sessionStorage.setItem('token', linkedToken);
  history.replaceState(null, '', linked);
}

addEventListener('hashchange', route);
route();
