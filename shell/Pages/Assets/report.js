// The result of a job: final in a report, preliminary on the live page.
class ReportView {
  #verdict = el('section');
  #tables = el('section');
  #samples = new FailuresView();
  #rest = el('section');
  #plots = el('section', { class: 'plots' });
  #drawn = new Map();

  constructor() {
    this.element = el('div', {}, this.#verdict, this.#plots, this.#tables, this.#samples.element, this.#rest);
  }

  // status: a job's status with its report. latencies: percentiles by interval, if the report has none yet.
  show(status, latencies = null) {
    const report = status.report;
    this.#verdict.replaceChildren(
      ...ReportView.#thresholds(report, status.isTerminal), ReportView.#figures(report.totals),
      ...ReportView.#notes(report.notes));
    this.#drawPlots(report, latencies, status.isTerminal);
    this.#tables.replaceChildren(...ReportView.#cells(report), ...ReportView.#steps(report),
      ...ReportView.#errors(report.totals));
    this.#samples.show(report.failures);
    this.#rest.replaceChildren(...ReportView.#failures(status), ...ReportView.#generator(report),
      ...status.isTerminal ? ReportView.#coverage(report.coverage) : []);
  }

  static #thresholds(report, isFinal) {
    if (report.thresholds.length === 0) return [];
    const place = threshold => [
      threshold.check && `check ${threshold.check}`, threshold.step && `step ${threshold.step}`,
      threshold.workflow && `workflow ${threshold.workflow}`].filter(Boolean).join(', ') || 'whole job';
    const verdict = threshold => threshold.isUnknown ? el('span', { class: 'warn' }, 'unknown') : threshold.passed
      ? el('span', { class: 'good' }, isFinal ? '✓ passed' : '✓ holds so far')
      : el('span', { class: 'bad' }, '✗ crossed');
    const rows = report.thresholds.map(threshold => [
      verdict(threshold), threshold.text, place(threshold),
      threshold.value === null ? 'nothing' : numberText(threshold.value, threshold.value % 1 === 0 ? 0 : 3)]);
    return [el('h2', {}, 'Thresholds'),
      table('What the job demands, and what was measured', ['verdict', 'threshold', 'of', '#measured'], rows)];
  }

  static #figures(totals) {
    const figure = (name, text) => el('div', {}, el('dt', {}, name), el('dd', {}, text));
    return el('dl', { class: 'figures' },
      figure('requests', countText(totals, 'requests')), figure('errors', errorShareText(totals)),
      figure('p50', msText(totals.p50Ms)), figure('p95', msText(totals.p95Ms)),
      figure('p99', msText(totals.p99Ms)), figure('longest', msText(totals.maxMs)),
      totals.dropped > 0 ? figure('never sent', numberText(totals.dropped)) : null);
  }

  static #notes(notes) {
    return notes.length === 0 ? [] : [el('h2', {}, 'Notes'), el('ul', {}, notes.map(note => el('li', {}, note)))];
  }

  #drawPlots(report, latencies, isFinal) {
    const timeline = report.timeline;
    if (!timeline) return;
    const seconds = timeline.seconds;
    // The present interval of a running job is not over.
    const intervals = isFinal ? timeline.intervals : timeline.intervals.slice(0, -1);
    if (intervals.length === 0) return;
    const each = (values, valueOf) => values.map(interval => valueOf(interval) ?? null);
    const perSecond = name => interval => interval[name] / seconds;
    const lines = (...named) => named.map(([name, values]) => ({ name, values }));
    this.#draw('Requests a second', figureText, seconds, lines(
      ['requests', each(intervals, perSecond('requests'))], ['errors', each(intervals, perSecond('errors'))],
      ...intervals.some(interval => interval.dropped > 0)
        ? [['never sent', each(intervals, perSecond('dropped'))]] : []));
    const timed = latencies ?? intervals;
    if (timed.some(interval => interval?.p50Ms !== undefined))
      this.#draw('Latency', msText, seconds, lines(...['p50', 'p95', 'p99'].map(name =>
        [name, each(timed, interval => interval?.[`${name}Ms`])])));
    if (intervals.some(interval => interval.users > 0))
      this.#draw('Users', figureText, seconds, lines(['users', each(intervals, interval => interval.users)]));
    this.#drawDatacenters(report, { ...timeline, intervals });
  }

  #drawDatacenters(report, whole) {
    const parts = report.datacenters.filter(part => part.timeline);
    if (parts.length < 2) return;
    const lines = (valueOf) => parts.map(part => ({ name: part.name, values: aligned(part.timeline, whole, valueOf) }));
    const rate = (intervals, seconds) => intervals.reduce((sum, interval) => sum + interval.requests, 0) / seconds;
    this.#draw('Requests a second, by datacenter', figureText, whole.seconds, lines(rate));
    const latencies = lines(intervals => intervals.length === 1 ? intervals[0].p95Ms ?? null : null);
    if (latencies.some(line => line.values.some(value => value !== null)))
      this.#draw('p95 latency, by datacenter', msText, whole.seconds, latencies);
  }

  #draw(title, format, seconds, series) {
    if (!this.#drawn.has(title)) {
      const plot = new Plot(title, format);
      this.#drawn.set(title, plot);
      this.#plots.append(plot.element);
    }
    this.#drawn.get(title).show({ seconds, series });
  }

  static #row = numbers => [
    countText(numbers, 'requests'), countText(numbers, 'errors'), figureText(numbers.p50Ms),
    figureText(numbers.p95Ms), figureText(numbers.p99Ms), figureText(numbers.maxMs)];

  static #cells(report) {
    const columns = ['#requests', '#errors', '#p50 ms', '#p95 ms', '#p99 ms', '#longest ms'];
    const rows = [
      ...report.cells.map(cell => [cell.workflow, cell.datacenter, ...ReportView.#row(cell.numbers)]),
      ...(report.datacenters.length > 1 ? report.datacenters : [])
        .map(part => ['all', part.name, ...ReportView.#row(part.numbers)]),
      ['all', 'all', ...ReportView.#row(report.totals)]];
    return [el('h2', {}, 'Workflows and datacenters'),
      table('Latencies are of all answers and timeouts', ['workflow', 'datacenter', ...columns], rows)];
  }

  static #steps(report) {
    const parts = report.workflows.filter(workflow => workflow.steps);
    if (parts.length === 0) return [];
    const steps = parts.flatMap(workflow => workflow.steps.map(step => [
      workflow.name, step.name, numberText(step.requests), numberText(step.errors),
      ...['p50Ms', 'p95Ms', 'p99Ms', 'maxMs'].map(name => figureText(step.latency?.[name]))]));
    const checks = parts.flatMap(workflow => (workflow.checks ?? []).map(check => [
      workflow.name, check.step, check.name, numberText(check.passed), numberText(check.failed)]));
    return [el('h2', {}, 'Steps'),
      table('In the order of the job file', ['workflow', 'step', '#requests', '#errors', '#p50 ms', '#p95 ms',
        '#p99 ms', '#longest ms'], steps),
      checks.length === 0 ? '' : table('Checks', ['workflow', 'step', 'check', '#passed', '#failed'], checks)];
  }

  static #errors(totals) {
    if (totals.errorKinds.length === 0) return [];
    const rows = [...totals.errorKinds].sort((a, b) => b.count - a.count)
      .map(kind => [kind.kind, numberText(kind.count)]);
    return [el('h2', {}, 'Errors'), table('By kind', ['~kind', '#requests'], rows)];
  }

  static #failures(status) {
    const failed = status.slots.flatMap(slot => [
      ...slot.state && slot.state !== 'completed' ? [[slot.datacenter || '–', '', wordText(slot.state), slot.reason]] : [],
      ...slot.workflows.filter(workflow => workflow.state && workflow.state !== 'completed').map(workflow =>
        [slot.datacenter, workflow.name, wordText(workflow.state), [workflow.reason,
          workflow.output ? el('pre', {}, workflow.output) : '']])]);
    return failed.length === 0 ? [] : [el('h2', {}, 'What did not complete'),
      table('By datacenter', ['datacenter', 'workflow', 'state', '~why'], failed)];
  }

  static #generator(report) {
    const rows = report.workers.map(({ name, numbers }) => [
      name, countText(numbers, 'requests'),
      numbers.cpuSeconds === undefined || !numbers.loadSeconds ? '–'
        : numberText(numbers.cpuSeconds / numbers.loadSeconds, 2),
      numbers.peakMemoryBytes === undefined ? '–' : bytesText(numbers.peakMemoryBytes),
      msText(numbers.lag?.p99Ms)]);
    return rows.length === 0 ? [] : [el('h2', {}, 'Load generators'),
      table('How much of its machine each worker used. A worker that was late itself was short of processor time.',
        ['worker', '#requests', '#cores used', '#memory', '#own delay, p99'], rows)];
  }

  static #coverage(coverage) {
    const parts = [`${coverage.completed} of ${coverage.slots} datacenters completed`];
    if (coverage.missing.length > 0) parts.push(`no report from ${coverage.missing.join(', ')}`);
    const done = coverage.doneRequests === null ? 'an unknown number'
      : `${coverage.isPartlyUnknown ? 'at least ' : ''}${numberText(coverage.doneRequests)}`;
    if (coverage.plannedRequests)
      parts.push(`${done} of ${numberText(coverage.plannedRequests)} planned requests sent`);
    return [el('h2', {}, 'Coverage'), el('p', {}, `${parts.join('; ')}.`)];
  }
}

// A count that was never reported is not 0.
const countText = (numbers, name) => numbers.isUnknown ? 'unknown' : numberText(numbers[name]);

// The values of one timeline at the intervals of another that includes it and may have longer intervals.
function aligned(part, whole, valueOf) {
  const startOf = timeline => Date.parse(timeline.start) / 1000;
  const groups = whole.intervals.map(() => []);
  part.intervals.forEach((interval, i) => {
    const at = Math.floor((startOf(part) + i * part.seconds - startOf(whole)) / whole.seconds);
    groups[at]?.push(interval);
  });
  return groups.map(group => group.length === 0 ? null : valueOf(group, whole.seconds));
}

function reportHead(status) {
  const report = status.report;
  const seconds = status.ended ? (Date.parse(status.ended) - Date.parse(status.submitted)) / 1000 : null;
  return el('header', {},
    el('h1', {}, status.name),
    el('p', { class: 'bar' }, badge(report?.conclusion ?? status.state, report?.totals.errors),
      status.reason && status.reason !== status.state ? el('span', {}, status.reason) : null),
    status.slots.filter(slot => slot.loadUntil).map(slot => el('p', { class: 'warn', role: 'alert' },
      `Load may still run in ${slot.datacenter} until ${timeText(slot.loadUntil)}.`
      + (slot.silentSeconds ? ` It has been silent for ${spanText(slot.silentSeconds)}.` : ''))),
    el('p', { class: 'faint' }, [`job ${status.id}`,
      `submitted ${timeText(status.submitted)}${status.owner ? ` by ${status.owner}` : ''}`,
      seconds === null ? null : `ended after ${spanText(seconds)}`,
      report?.load ? `planned load: ${report.load.text}` : null].filter(Boolean).join(' · ')));
}
