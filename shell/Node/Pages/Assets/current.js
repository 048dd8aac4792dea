// The rate and the latency of a job's last seconds. The gate says which seconds they are, and what they lack.
class CurrentView {
  element = el('div', { id: 'current' });
  #current = null;
  #lostWorkers = [];
  #heardAt = 0;

  // A status has no current numbers while no part of the job makes load.
  show(status) {
    this.#current = status.current;
    this.#lostWorkers = findLostWorkers(status);
    this.#heardAt = performance.now();
    this.tick();
  }

  get #passedSeconds() { return (performance.now() - this.#heardAt) / 1000; }

  // A silent job sends no events, so the page lets its numbers expire.
  get isOld() { return Boolean(this.#current?.window) && this.#passedSeconds > this.#current.validSeconds; }

  tick() {
    const current = this.#current, passed = this.#passedSeconds;
    const isOld = this.isOld, last = isOld ? null : current?.window;
    const isPartial = current?.unreportedCount > 0;
    const from = last && Date.parse(last.from), to = last && from + 1000 * last.seconds;
    update(this.element,
      el('p', { class: 'label' }, last ? `Now: ${clockText(from)} to ${clockText(to)} ${zoneText(to)}` : 'Now'),
      el('dl', { class: 'figures' },
        last && isPartial ? figure('requests/s', `≥ ${figureText(last.rate)}`, 'warn') : figure('requests/s', figureText(last?.rate)),
        figure('errors', errorShareText(last ?? {}), last?.errors > 0 && 'bad'),
        ['p50', 'p95'].map(name => figure(name, msText(last?.latency?.[`${name}Ms`])))),
      isOld ? el('p', { class: 'warn' }, `No new numbers for ${durationText(Math.max(1, Math.floor(passed)))}.`)
        : isPartial ? el('p', { class: 'warn' }, unreportedText(current))
          : last ? null : el('p', { class: 'faint' }, current ? 'No whole interval is reported yet.' : 'No workflow makes load.'),
      this.#lostWorkers.length === 0 ? null : el('p', { class: 'warn' }, lostWorkersText(this.#lostWorkers)));
  }
}

// Those whose workflows have not resumed yet.
function findLostWorkers({ slots, report: { events = [] } }) {
  const lost = new Set(events.filter(event => event.text === 'worker lost').map(event => event.place));
  const waiting = slots.flatMap(slot => slot.workflows).filter(({ phase }) => phase !== 'running' && phase !== 'ended');
  return [...new Set(waiting.map(workflow => workflow.worker))].filter(worker => lost.has(worker));
}

const lostWorkersText = ([first, ...more]) =>
  more.length === 0 ? `Lost worker: ${first}.` : `Lost workers: ${first} and ${more.length} more.`;

function unreportedText({ unreported, unreportedCount }, most = unreported.length) {
  const shown = unreported.slice(0, most).map(({ text, since }) => sentence(since ? `${text} since ${clockText(since)}` : text));
  const more = unreportedCount - shown.length;
  return [...shown, ...more > 0 ? [`Numbers of ${counted(more, 'more part')} are missing.`] : []].join(' ');
}
