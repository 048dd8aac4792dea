// The plots of a job's result. Each keeps its element while the job runs, so that the chosen point stays.
class ReportPlots {
  static #kindColours = ['bad', 'c4', 'c3', 'c0', 'c5', 'c2', 'c6'];
  #drawn = new Map();
  // The job's TimeFrame; null if it has no timeline.
  frame = null;

  ofJob(report) {
    const { timeline, workflows } = report;
    if (!this.frame) return present([this.#percentiles(report)]);
    const grid = this.frame.grid([timeline]);
    return present([this.ofPart('job', timeline), this.#errors(grid, timeline),
      workflows.map(workflow => this.#load(workflow, workflows.length === 1)), this.#users(grid, report),
      this.#percentiles(report)]);
  }

  // The requests and the latency of the job, a workflow, a step or a datacenter.
  ofPart(key, timeline, within = timeline, suffix = '') {
    const grid = this.frame.grid([timeline], within);
    const bars = (name, field, colour) => timeline.intervals.some(interval => interval[field] > 0)
      ? { name, values: grid.rates(timeline, field), shape: 'bars', colour } : null;
    const requests = [{ name: 'requests', values: grid.rates(timeline, 'requests') },
      bars('errors', 'errors', 'bad'), bars('never sent', 'dropped', 'c4')];
    const latencies = Object.entries(percentileColours).map(([name, colour]) =>
      ({ name, values: grid.latencies(timeline, `${name}Ms`), colour }));
    return [this.#draw(`Requests${suffix}`, 'requests/s', { ...grid.time, series: present(requests) }, key),
      this.#draw(`Latency${suffix}`, 'ms', { ...grid.time, series: latencies }, key)];
  }

  // parts: [{ name, timeline }]. Their rates are stacked, because equal rates would hide each other as lines.
  compared(what, whole, parts) {
    if (!this.frame || parts.length < 2) return [];
    const grid = this.frame.grid(parts.map(part => part.timeline), whole);
    const rates = parts.map(({ name, timeline }) => ({ name, values: grid.rates(timeline, 'requests'), shape: 'area' }));
    return present([this.#draw(`Requests by ${what}, stacked`, 'requests/s', { ...grid.time, series: rates }),
      this.comparedTimes(`p95 latency by ${what}`, whole, parts)]);
  }

  comparedTimes(title, whole, parts) {
    if (!this.frame || parts.length === 0) return [];
    const grid = this.frame.grid(parts.map(part => part.timeline), whole);
    return present([this.#draw(title, 'ms', { ...grid.time,
      series: parts.map(({ name, timeline }) => ({ name, values: grid.latencies(timeline, 'p95Ms') })) })]);
  }

  #errors(grid, { seconds, intervals, errorKinds }) {
    if (!errorKinds) return null;
    const colours = ReportPlots.#kindColours;
    const frequent = [...errorKinds].sort((a, b) => sumOf(b.counts) - sumOf(a.counts)).slice(0, colours.length);
    // In the order of their first errors, so that a new kind or a growing one takes no other's colour.
    const beginOf = kind => kind.counts.findIndex(count => count > 0);
    const shown = errorKinds.filter(kind => frequent.includes(kind)).sort((a, b) => beginOf(a) - beginOf(b));
    // The rest includes the errors without a kind.
    const rest = intervals.map((interval, i) => interval.errors - sumOf(shown.map(kind => kind.counts[i])));
    const bars = (name, counts, colour) =>
      ({ name, colour, shape: 'bars', values: grid.time.periods.map((_, i) => counts[i] / seconds) });
    return this.#draw('Errors by kind', 'errors/s', { ...grid.time, series: present([
      shown.map(({ kind, counts }, i) => bars(visibleText(kind), counts, colours[i])),
      sumOf(rest) > 0 ? bars('all others', rest, 'c7') : null]) });
  }

  #load({ name, sentLoad }, isOnly) {
    if (!sentLoad) return null;
    const timeline = loadTimeline(sentLoad), grid = this.frame.grid([timeline]);
    return this.#draw(`Planned and sent load${isOnly ? '' : `: ${visibleText(name)}`}`, unitText(sentLoad.unit), { ...grid.time, series: [
      // The area is the load that counts, so the gap above it is what the conclusion names.
      ...sentLoad.proven ? [{ name: 'done', values: grid.levels(timeline, 'proven'), shape: 'area' }] : [],
      { name: 'sent', values: grid.levels(timeline, 'sent'), ...sentLoad.proven ? {} : { shape: 'area' } },
      { name: 'planned', values: grid.levels(timeline, 'planned'), shape: 'dashes', colour: 'ink' }] });
  }

  #users(grid, { timeline, workflows }) {
    const withUsers = workflows.filter(each => (each.timeline ?? timeline).intervals.some(interval => interval.users > 0));
    // The plot of a workflow's load shows its users already.
    if (withUsers.length === 0 || (withUsers.length === 1 && withUsers[0].sentLoad?.unit === 'users')) return null;
    return this.#draw('Users', 'users', { ...grid.time, series: [{ name: 'active', values: grid.levels(timeline, 'users') }] });
  }

  // Each further nine gets the same width: 90%, 99%, 99.9% and so on.
  #percentiles(report) {
    if (!report.percentiles) return null;
    const percents = report.percentiles.map(each => each.percent), stretched = percent => -Math.log10(1 - percent / 100);
    const positions = percents.map(stretched), end = positions.at(-1) + 0.5;
    const line = (name, percentiles, numbers) =>
      ({ name, values: [...percents.map((_, i) => percentiles[i]?.ms), numbers.maxMs] });
    const parts = report.datacenters.filter(part => part.percentiles);
    const ticks = [90, 99, 99.9, 99.99, 99.999, 99.9999, 0, 50].filter(percent => percents.includes(percent))
      .map(percent => ({ at: stretched(percent), text: `${percent}%` }));
    return this.#draw('All percentiles', 'ms', {
      axis: { title: 'percentile (% of requests)', positions: [...positions, end],
        ticks: [{ at: end, text: 'max' }, ...ticks], text: i => i < percents.length ? `${percents[i]}%` : 'the maximum' },
      series: [...parts.length > 1 ? parts.map(part => line(part.name, part.percentiles, part.numbers)) : [],
        { ...line('all', report.percentiles, report.totals), colour: parts.length > 1 ? 'ink' : 'c0' }] });
  }

  // A plot without any value is left out.
  #draw(title, unit, data, owner = '') {
    if (!data.series.some(line => line.values.some(Number.isFinite))) return null;
    if (['requests/s', 'iterations/s', 'users'].includes(unit)) data = this.frame.withoutPartialEdges(data);
    const key = `${owner} ${title}`;
    if (!this.#drawn.has(key)) this.#drawn.set(key, new Plot(title, unit === 'ms' ? msText : figureText, { unit }));
    this.#drawn.get(key).show(data);
    return kept(this.#drawn.get(key).element);
  }
}

const plotRow = plots => present(plots).length === 0 ? null : el('div', { class: 'plots', 'data-key': 'plots' }, plots);

// A plot of the size of a word, for a row of a table. It goes from 0 to its own highest value.
function sparkline(label, { periods, span }, values, colour, errors = []) {
  const top = Math.max(0, ...values.filter(Number.isFinite));
  if (top === 0) return null;
  const x = at => (100 * at / span).toFixed(1), y = value => (19 - 18 * value / top).toFixed(1);
  const point = i => `${x(sumOf(periods[i]) / 2)} ${y(values[i])}`;
  const bars = errors.map((value, i) =>
    value > 0 ? `M${x(periods[i][0])} 20V${Math.min(y(value), 18)}H${x(periods[i][1])}V20Z` : '');
  return el('svg', { class: 'spark', viewBox: '0 0 100 20', preserveAspectRatio: 'none', role: 'img' },
    el('title', {}, `${label}, at most ${figureText(top)}`), el('path', { class: 'bars bad', d: bars.join('') }),
    el('path', { class: `line ${colour}`, d: linePath(values, point) }),
    el('path', { class: `dots ${colour}`, d: dotsPath(values, point) }));
}
