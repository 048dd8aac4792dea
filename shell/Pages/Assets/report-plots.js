// The plots of a job's result. Each keeps its element while the job runs, so that the chosen point stays.
class ReportPlots {
  static #kindsMax = 7;
  static #order = ['Requests', 'Latency', 'Errors by kind', 'All percentiles', 'Users', 'Requests by datacenter',
    'p95 latency by datacenter'];
  element = el('section', { class: 'plots' });
  #drawn = new Map();

  show(report, isFinal) {
    this.#percentiles(report);
    if (!report.timeline) return;
    // The present interval of a running job is not over.
    const intervals = report.timeline.intervals.slice(0, isFinal ? undefined : -1);
    if (intervals.length === 0) return;
    const timeline = { ...report.timeline, intervals };
    this.#overTime(timeline);
    this.#errors(timeline);
    this.#datacenters(report, timeline);
  }

  // Only some intervals of a wide job have latencies while it runs. The line goes on over the others.
  static #latencyOf = (interval, name) => interval[name] ?? (interval.requests > interval.errors ? undefined : null);

  #overTime({ seconds, intervals }) {
    const line = (name, valueOf) => ({ name, values: intervals.map(valueOf) });
    const rate = (name, field) => line(name, interval => interval[field] / seconds);
    this.#draw('Requests', 'requests/s', figureText, { seconds, series: [
      rate('requests', 'requests'), rate('errors', 'errors'),
      ...intervals.some(interval => interval.dropped > 0) ? [rate('never sent', 'dropped')] : []] });
    if (intervals.some(interval => interval.p50Ms !== undefined))
      this.#draw('Latency', 'ms', msText, { seconds, series: ['p50', 'p95', 'p99'].map(name =>
        line(name, interval => ReportPlots.#latencyOf(interval, `${name}Ms`))) });
    if (intervals.some(interval => interval.users > 0))
      this.#draw('Users', 'users', figureText, { seconds, series: [line('users', interval => interval.users)] });
  }

  #errors({ seconds, intervals, errorKinds }) {
    if (!errorKinds) return;
    const frequent = [...errorKinds].sort((a, b) => sumOf(b.counts) - sumOf(a.counts)).slice(0, ReportPlots.#kindsMax);
    // In the order of names, so that colours do not swap when one kind overtakes another.
    const shown = errorKinds.filter(kind => frequent.includes(kind));
    // The rest includes the errors of workers with an older release, which tell no kinds.
    const rest = intervals.map((interval, i) => interval.errors - sumOf(shown.map(kind => kind.counts[i])));
    const kinds = [...shown, ...sumOf(rest) > 0 ? [{ kind: 'all others', counts: rest }] : []];
    this.#draw('Errors by kind', 'errors/s', figureText, { seconds, series: kinds.map(({ kind, counts }) =>
      ({ name: visibleText(kind), values: intervals.map((_, i) => counts[i] / seconds) })) });
  }

  // Each further nine gets the same width: 90%, 99%, 99.9% and so on.
  #percentiles(report) {
    if (!report.percentiles) return;
    const percents = report.percentiles.map(each => each.percent), stretched = percent => -Math.log10(1 - percent / 100);
    const positions = percents.map(stretched), end = positions.at(-1) + 0.5;
    const line = (name, percentiles, numbers) =>
      ({ name, values: [...percents.map((_, i) => percentiles[i]?.ms), numbers.maxMs] });
    const parts = report.datacenters.filter(part => part.percentiles);
    const ticks = [90, 99, 99.9, 99.99, 99.999, 99.9999, 0, 50].filter(percent => percents.includes(percent))
      .map(percent => ({ at: stretched(percent), text: `${percent}%` }));
    this.#draw('All percentiles', 'ms', msText, {
      axis: { title: 'percentile (% of requests)', positions: [...positions, end],
        ticks: [{ at: end, text: 'max' }, ...ticks], text: i => i < percents.length ? `${percents[i]}%` : 'the maximum' },
      series: [line('all', report.percentiles, report.totals),
        ...parts.length > 1 ? parts.map(part => line(part.name, part.percentiles, part.numbers)) : []] });
  }

  #datacenters(report, whole) {
    const parts = report.datacenters.filter(part => part.timeline), { seconds } = whole;
    if (parts.length < 2) return;
    const lines = valueOf => parts.map(part => ({ name: part.name, values: aligned(part.timeline, whole, valueOf) }));
    const rate = intervals => sumOf(intervals.map(interval => interval.requests)) / seconds;
    this.#draw('Requests by datacenter', 'requests/s', figureText, { seconds, series: lines(rate) });
    const series = lines(intervals => intervals.length === 1 ? ReportPlots.#latencyOf(intervals[0], 'p95Ms') : null);
    if (series.some(line => line.values.some(Number.isFinite)))
      this.#draw('p95 latency by datacenter', 'ms', msText, { seconds, series });
  }

  #draw(title, unit, format, data) {
    if (!this.#drawn.has(title)) {
      const plot = new Plot(title, format, { unit });
      const next = ReportPlots.#order.slice(ReportPlots.#order.indexOf(title)).find(each => this.#drawn.has(each));
      this.element.insertBefore(plot.element, this.#drawn.get(next)?.element ?? null);
      this.#drawn.set(title, plot);
    }
    this.#drawn.get(title).show(data);
  }
}

// The values of one timeline at the intervals of another that includes it and may have longer intervals.
function aligned(part, whole, valueOf) {
  const startOf = timeline => Date.parse(timeline.start) / 1000;
  const groups = whole.intervals.map(() => []);
  part.intervals.forEach((interval, i) => {
    const at = Math.floor((startOf(part) + i * part.seconds - startOf(whole)) / whole.seconds);
    groups[at]?.push(interval);
  });
  return groups.map(group => group.length === 0 ? null : valueOf(group));
}
