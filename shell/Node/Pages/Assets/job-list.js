// The jobs of a cluster: the newest ones, all that have not ended, and the one whose id the reader has typed.
class JobList {
  static #pageSize = 100;
  // The most that a gate lists.
  static #limitMax = 1000;
  static #idPattern = /^\d{3,}-\d{10,}$/;
  #limit = JobList.#pageSize;
  #running = new RunningJobs();
  #search = el('input', { type: 'search', placeholder: 'Name, conclusion, owner or id', 'aria-label': 'Find jobs',
    size: 28, oninput: () => this.#onSearch() });
  #counts = el('span');
  #table = el('div', { id: 'jobs' });
  element = el('div', {}, el('p', { class: 'bar' }, this.#search, this.#counts), this.#table);
  #signal;
  // { jobs, missing, olderCount, isCut, readAt }; null until the gate has answered.
  #list = null;
  #isStale = false;
  // { id, job, fault }: what the gate has said about the id in the search.
  #lookup = null;
  #reading = null;

  async refresh(signal) {
    this.#signal = signal;
    try {
      this.#list = await readJobs(this.#limit, signal);
      this.#isStale = false;
    } catch (error) {
      this.#isStale = !signal.aborted;
      throw error;
    } finally {
      this.#draw();
    }
    // A job whose gates do not answer must not hold up the rest of the page.
    this.#reading ??= Promise.all([this.#running.refresh(this.#find(), signal), this.#lookUp()]).then(() => {
      this.#reading = null;
      this.#draw();
    });
  }

  async #onSearch() {
    this.#draw();
    await this.#lookUp();
    this.#draw();
  }

  // An ended job does not change, so only a failure is asked again.
  async #lookUp() {
    const id = this.#search.value.trim();
    const isKnown = this.#list?.jobs.some(job => job.id === id) || this.#lookup?.job?.id === id;
    if (!JobList.#idPattern.test(id) || isKnown) return;
    const answer = await firstEventOf(id, this.#signal)
      .then(status => ({ job: summaryOf(status) }), error => ({ fault: error.message }));
    if (id === this.#search.value.trim()) this.#lookup = { id, ...answer };
  }

  #find() {
    const words = this.#search.value.toLowerCase().split(/\s+/);
    return this.#list.jobs.filter(job => {
      const text = [job.name, verdictText(job), job.owner, job.id].join(' ').toLowerCase();
      return words.every(word => text.includes(word));
    });
  }

  #draw() {
    if (!this.#list) return;
    const { jobs, readAt } = this.#list;
    update(this.#counts, this.#isStale ? el('span', { class: 'warn' }, `This list is from ${zonedTimeText(readAt)}.`)
      : openJobsText(jobs));
    update(this.#table, jobs.length > 0 ? [this.#rows(), this.#wayToOlderJobs()]
      : el('p', {}, 'No jobs yet. Submit one with ', el('code', {}, 'hyperscale submit FILE'), '.'));
  }

  #rows() {
    const found = this.#find();
    const lookup = found.length === 0 && this.#lookup?.id === this.#search.value.trim() ? this.#lookup : null;
    if (lookup?.fault) return el('p', { class: 'warn' }, sentence(lookup.fault.replace(/\.$/, '')));
    const shown = lookup ? [lookup.job] : found;
    return table(lookup ? 'An older job' : jobsCaption(this.#list, found.length),
      ['job', 'conclusion', '#errors', '#p95 ms', '~progress or reason', 'owner', `submitted (${zoneText()})`, 'id', 'history'],
      shown.map(job => jobRow(job, this.#running.find(job))), shown.map(job => job.id));
  }

  #wayToOlderJobs() {
    if (!this.#list.isCut) return null;
    if (this.#limit === JobList.#limitMax)
      return el('p', { class: 'faint' }, 'To find an older job, search for its whole id, or open the history of its name.');
    return el('p', {}, el('button', { onclick: () => this.#showOlderJobs() }, 'Show older jobs'));
  }

  #showOlderJobs() {
    this.#limit = Math.min(JobList.#limitMax, this.#limit + JobList.#pageSize);
    // If this fails, the next refresh says why.
    this.refresh(this.#signal).catch(() => {});
  }
}

// The words for the jobs of each state that is no end.
const openStates = { running: 'running', accepted: 'waiting', cancelling: 'cancelling' };

// The newest jobs, after the older ones that have not ended.
async function readJobs(limit, signal) {
  const readSome = (filter = '') => read(`/v1/jobs?limit=${limit}${filter}`, signal);
  const newest = await readSome(), isCut = newest.jobs.length >= limit;
  const open = await Promise.all(isCut ? Object.keys(openStates).map(state => readSome(`&state=${state}`)) : []);
  // A job can change its state between two answers, and then both have it.
  const older = new Map(open.flatMap(list => list.jobs).map(job => [job.id, job]));
  for (const job of newest.jobs) older.delete(job.id);
  const missing = [...new Set([newest, ...open].flatMap(list => list.missing))];
  return { jobs: [...older.values(), ...newest.jobs], missing, olderCount: older.size, isCut, readAt: Date.now() };
}

// Such as '2 jobs running, 1 job waiting'.
const openJobsText = jobs => Object.entries(openStates)
  .map(([state, word]) => [jobs.filter(job => job.state === state).length, word])
  .filter(([count]) => count > 0).map(([count, word]) => `${counted(count, 'job')} ${word}`).join(', ');

function jobsCaption({ jobs, missing, olderCount }, foundCount) {
  if (missing.length > 0) return `Without the jobs of ${missing.join(', ')}, which did not answer`;
  if (foundCount < jobs.length) return `${foundCount} of the newest ${counted(jobs.length, 'job')}`;
  return olderCount > 0 ? `${counted(olderCount, 'older job')} that did not end yet, then the newest` : 'Newest first';
}

// live: what RunningJobs knows of it, if anything.
function jobRow(job, live) {
  const numbers = live?.totals ?? job;
  const why = job.why ?? (job.reason === job.state ? '' : job.reason);
  return [el('a', { href: `#/jobs/${job.id}` }, job.name), badge(job),
    errorShareText(numbers), judgedText(numbers.p95Ms), [live?.progress, why && el('div', {}, why)], job.owner ?? '–',
    timeText(job.submitted), job.id, el('a', { href: runsLink(job.name), 'aria-label': `history of ${job.name}` }, 'history')];
}
