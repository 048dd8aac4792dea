// How the running jobs of a list do. A report can be large, so each refresh reads only a few, in turn.
class RunningJobs {
  static #readsMax = 4;
  static #oldSeconds = 10;
  // By id: { askedAt, heardAt, status }.
  #known = new Map();

  // jobs: those that the list shows.
  async refresh(jobs, signal) {
    const running = jobs.filter(job => job.state === 'running');
    this.#known = new Map(running.map(({ id }) => [id, this.#known.get(id) ?? { askedAt: -1 }]));
    const due = [...this.#known].sort(([, a], [, b]) => a.askedAt - b.askedAt).slice(0, RunningJobs.#readsMax);
    for (const [id, known] of due) {
      known.askedAt = performance.now();
      // A job that cannot be read keeps its old numbers, and its row tells their age.
      const status = await firstEventOf(id, signal).catch(() => null);
      if (!status) continue;
      const { state, clock, current, report: { totals, plannedSeconds } } = status;
      Object.assign(known, { heardAt: performance.now(), status: { state, clock, current, report: { totals, plannedSeconds } } });
    }
  }

  // The totals of a job, and what its row says of its progress; null if they are not known.
  find(job) {
    const { status, heardAt } = job.state === 'running' && this.#known.get(job.id) || {};
    if (!status?.clock) return null;
    const passed = (performance.now() - heardAt) / 1000, { share, texts } = progressOf(status, passed);
    const warning = passed > RunningJobs.#oldSeconds ? `These numbers are ${durationText(Math.floor(passed))} old.`
      : status.current?.unreportedCount > 0 ? unreportedText(status.current, 1) : null;
    return { totals: status.report.totals, progress: [
      el('div', { class: 'running' }, el('progress', { max: 1, value: share.toFixed(3), 'aria-label': `Progress of ${job.name}` }),
        el('span', { class: 'time' }, status.clock.leftSeconds === null ? texts.join(' ') : texts[0])),
      warning && el('small', { class: 'warn' }, warning)] };
  }
}
