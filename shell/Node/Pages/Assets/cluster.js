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

  async refresh(signal) {
    try {
      // Routing only adds the wait of a new job, and the nodes must show without it.
      const routing = read('/v1/routing', signal).catch(() => ({ datacenters: [] }));
      this.#show(await read('/v1/cluster', signal), await routing);
    } catch (error) {
      if (!signal.aborted) this.#showUnknown();
      throw error;
    }
  }

  #show(cluster, routing) {
    this.#cluster = cluster;
    document.title = `${cluster.clusterId} – Hyperscale`;
    update(this.problems, cluster.problems.length === 0 ? el('p', { class: 'good' }, 'No problems.')
      : el('ul', {}, cluster.problems.map(problem => cluster.unknown.includes(problem)
        ? el('li', { class: 'warn' }, `Not known yet: ${problem}`) : el('li', { class: 'bad' }, problem))));
    const waits = new Map(routing.datacenters.map(each => [each.datacenter, each.wait]));
    const rank = ({ state }) => ['degraded', 'unhealthy', 'noWorkers', 'noLeader', 'gone'].indexOf(state);
    update(this.datacenters, [...cluster.datacenters].sort((a, b) => rank(b) - rank(a))
      .map(each => datacenterPanel(each, waits.get(each.name))));
    this.#showNodes();
  }

  // The last answer would go on saying "No problems" and "heard 1s ago".
  #showUnknown() {
    this.#cluster = null;
    update(this.problems, el('p', { class: 'warn' }, 'The state of the cluster is not known.'));
    update(this.datacenters);
    update(this.#table);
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
    update(this.#table, table(caption,
      ['node', 'role', 'datacenter', 'state', 'version', '#cores in use', '#CPU', '#memory', '#last contact', '~note'],
      shown.map(node => nodeRow(node, replicas)), shown.map(node => node.id)));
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

function datacenterPanel(datacenter, wait) {
  const { name, state, managers, heard, latencies, health, lastContact } = datacenter;
  const panel = (...lines) => el('section', { class: 'panel', 'data-key': name },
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
      // These are only the workflows of started jobs. The list of jobs counts the jobs that wait.
      heard.queuedWorkflows > 0 ? `${counted(heard.queuedWorkflows, 'workflow')} waiting` : null,
      wait ? wait === '0s' ? 'a new job starts at once' : `a new job would wait ${secondsText(wait)}` : null].filter(Boolean).join('; ')),
    (health?.signals ?? []).filter(signal => signal.state !== 'healthy').map(signal =>
      el('p', { class: 'warn' }, `${signal.name}: ${signal.state}${signal.reason && `; ${signal.reason}`}`)),
    (latencies?.findings ?? []).map(finding => el('p', { class: 'warn' }, finding)));
}
