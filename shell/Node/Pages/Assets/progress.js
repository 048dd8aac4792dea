// How far a job is, and how long it still takes. The gate says both, because the browser's clock may be wrong.
class ProgressView {
  element = el('div', { class: 'progress' });
  #status = null;
  #heardAt = 0;
  #cancellation;

  constructor(cancellation) { this.#cancellation = cancellation; }

  show(status) {
    this.#status = status;
    this.#heardAt = performance.now();
    this.tick();
  }

  // A job that does not change sends no events, so the page counts the seconds since the last one.
  tick() {
    if (!this.#status?.clock) return;
    const { share, texts: [main, more] } = progressOf(this.#status, (performance.now() - this.#heardAt) / 1000);
    update(this.element, el('p', { role: 'timer' }, el('b', {}, main), el('span', { class: 'faint' }, ` ${more}`)),
      el('progress', { max: 1, value: share.toFixed(3), 'aria-label': 'Progress' }),
      el('button', { onclick: () => this.#cancellation.start() }, 'Cancel job'), kept(this.#cancellation.element));
  }
}

// passed: the seconds since the status came.
function progressOf({ state, clock, report }, passed) {
  const elapsed = clock.elapsedSeconds + passed;
  const left = clock.leftSeconds === null ? null : Math.max(0, clock.leftSeconds - passed);
  const whole = left === null ? report.plannedSeconds : elapsed + left;
  return { share: state === 'running' && whole > 0 ? Math.min(1, elapsed / whole) : 0,
    texts: progressTexts(state, spanText(Math.floor(elapsed)), left, report.plannedSeconds) };
}

function progressTexts(state, done, left, plannedSeconds) {
  if (state === 'accepted') return ['Waiting', `for ${done}`];
  if (state === 'cancelling') return ['Cancelling', ''];
  // Iterations end the job when they are done, and nobody knows when that is.
  if (left === null) return [done, `of at most ${spanText(plannedSeconds)}`];
  return left === 0 ? ['Finishing', `${done} done`] : [`${spanText(Math.ceil(left))} left`, `${done} done`];
}
