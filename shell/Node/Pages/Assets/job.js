// The live page of one job: its progress, its result so far, and what the cluster does with it.
class JobPage {
  static #tickMs = 500;
  #view = new ReportView(place => `#/jobs/${this.id}/${place}`);
  #progress = new ProgressView(() => this.#cancel());
  #current = new CurrentView();
  #runs = el('a', { hidden: true }, 'History of this name');
  #signal;
  #status = null;
  #explanation = null;
  #isStale = false;

  // signal: tells that the reader has left the page.
  constructor(id, signal) {
    this.id = id;
    this.#signal = signal;
  }

  // place: the section that the address names, if any.
  async follow(main, place) {
    main.replaceChildren(el('nav', { class: 'bar' }, el('a', { href: '#/' }, '← All jobs'), this.#runs), trouble,
      this.#view.element);
    const ended = new AbortController(), running = AbortSignal.any([this.#signal, ended.signal]);
    const ticking = setInterval(() => this.#tick(), JobPage.#tickMs);
    for await (const status of eventsOf(this.id, this.#signal, onTrouble)) {
      const isFirst = this.#status === null;
      this.#status = status;
      document.title = `${status.name} – Hyperscale`;
      Object.assign(this.#runs, { href: runsLink(status.name), hidden: false });
      this.#progress.show(status);
      this.#current.show(status.current);
      this.#isStale = true;
      if (isFirst || status.isTerminal) this.#draw();
      // The reason why a job waits can change without an event.
      if (isFirst && !status.isTerminal) repeat(running, () => this.#explain(running));
      if (isFirst && place) goToSection(place);
    }
    ended.abort();
    clearInterval(ticking);
  }

  goTo(place) {
    if (place) goToSection(place);
    else scrollTo(0, 0);
  }

  // Events can come twenty times a second. Drawing each of them would let a large page fall behind its job.
  #tick() {
    this.#progress.tick();
    this.#current.tick();
    if (this.#isStale && !document.hidden) this.#draw();
  }

  #draw() {
    this.#isStale = false;
    this.#view.show(this.#status, this.#status.isTerminal ? {}
      : { progress: this.#progress.element, current: this.#current.element,
        scheduling: () => schedulingSection(this.#explanation) });
  }

  async #explain(signal) {
    this.#explanation = await read(`/v1/jobs/${this.id}/explain`, signal);
    this.#isStale = true;
  }

  async #cancel() {
    if (!confirm('Cancel this job? Its load stops in every datacenter that the gates can reach.')) return;
    try {
      await ask(`/v1/jobs/${this.id}`, { method: 'DELETE', signal: this.#signal });
    } catch (error) {
      if (!this.#signal.aborted) onTrouble(error.message);
    }
  }
}

// job: the gate's explanation; null until it has answered.
function schedulingSection(job) {
  const scheduling = (...content) => section('scheduling', 'Scheduling', 'What it does now', content);
  if (!job) return scheduling(el('p', { class: 'faint' }, 'Asking the gate.'));
  const rows = job.waits.map(wait => [wait.datacenter || '–', wait.workflow ?? 'all',
    wait.for === 'running' ? 'runs' : `waits for ${wait.for.replaceAll('_', ' ')}`, wait.reason,
    el('span', { class: 'time' }, timeText(wait.since))]);
  return scheduling(bareTable('What it does now', ['datacenter', 'workflow', 'now', '~why', `since (${zoneText()})`], rows),
    el('p', { class: 'faint' }, job.completion.when.replace(/^ends/, 'The job ends')),
    el('p', { class: 'faint' }, `${job.retryBudget.granted} of ${job.retryBudget.total} retries used.`),
    job.routing.length === 0 ? null : el('details', {}, el('summary', {}, 'Why these datacenters'),
      el('ul', {}, job.routing.map(line => el('li', {}, line)))));
}
