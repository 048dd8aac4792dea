// The live page of one job: its progress, its result so far, and what the cluster does with it.
class JobPage {
  static #tickMs = 500;
  #view = new ReportView(place => `#/jobs/${this.id}/${place}`);
  #progress;
  #current = new CurrentView();
  #runs = el('a', { hidden: true }, 'History of this name');
  #signal;
  #ended = new AbortController();
  // Tells that the reader has left, or that the job has ended.
  #running;
  #status = null;
  #explanation = null;
  #isStale = false;

  // signal: tells that the reader has left the page.
  constructor(id, signal) {
    this.id = id;
    this.#signal = signal;
    this.#running = AbortSignal.any([signal, this.#ended.signal]);
    this.#progress = new ProgressView(new Cancellation(id, this.#running));
  }

  // place: the section that the address names, if any.
  async follow(main, place) {
    main.replaceChildren(el('nav', { class: 'bar' }, el('a', { href: '#/' }, '← All jobs'), this.#runs), trouble,
      this.#view.element);
    const ticking = setInterval(() => this.#tick(), JobPage.#tickMs);
    for await (const status of eventsOf(this.id, this.#signal, onTrouble)) {
      const isFirst = this.#status === null;
      this.#status = status;
      document.title = `${status.name} – Hyperscale`;
      Object.assign(this.#runs, { href: runsLink(status.name), hidden: false });
      this.#progress.show(status);
      this.#current.show(status);
      this.#isStale = true;
      if (isFirst || status.isTerminal) this.#draw();
      // The reason why a job waits can change without an event.
      if (isFirst && !status.isTerminal) repeat(this.#running, () => Promise.all([this.#explain(), this.#askWhoIsSilent()]));
      if (isFirst && place) goToSection(place);
    }
    this.#ended.abort();
    clearInterval(ticking);
    await this.#awaitLateReports();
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

  async #explain() {
    this.#explanation = await read(`/v1/jobs/${this.id}/explain`, this.#running);
    this.#isStale = true;
  }

  // A job whose only worker is silent sends no event that would name this worker.
  async #askWhoIsSilent() {
    if (!this.#current.isOld) return;
    const status = await firstEventOf(this.id, this.#running);
    if (status.revision === this.#status.revision && status.current?.unreportedCount > 0) this.#current.show(status);
  }

  // The events end with the job, but a silent datacenter can still bring its numbers.
  async #awaitLateReports() {
    const whole = new AbortController(), signal = AbortSignal.any([this.#signal, whole.signal]);
    await repeat(signal, async () => {
      if (this.#status.report.coverage.missing.length === 0) return whole.abort();
      this.#status = await firstEventOf(this.id, signal);
      this.#draw();
    });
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
