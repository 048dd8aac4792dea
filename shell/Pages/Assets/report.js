// The result of a job: final in a report, preliminary on the live page.
class ReportView {
  #verdict = el('section');
  #notes = el('section');
  #tables = el('section');
  #samples = new FailuresView();
  #rest = el('section');
  #plots = new ReportPlots();

  constructor() {
    this.element = el('div', {}, this.#verdict, this.#plots.element, this.#notes, this.#tables,
      this.#samples.element, this.#rest);
  }

  // status: a job's status with its report.
  show(status) {
    const report = status.report;
    this.#verdict.replaceChildren(
      ...ReportView.#thresholds(report, status.isTerminal), ReportView.#figures(report.totals));
    this.#plots.show(report, status.isTerminal);
    this.#showNotes(report.notes);
    this.#tables.replaceChildren(...baselineSection(report), ...ReportView.#cells(report), ...ReportView.#steps(report),
      ...ReportView.#errors(report.totals), ...phasesSection(report), ...runsSection(report), ...streamsSection(report),
      ...trafficSection(report), ...apartSection(status));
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

  // A long note shows its first sentence. What the reader has opened stays open while the job runs.
  #showNotes(notes) {
    const opened = [...this.#notes.querySelectorAll('[open] summary')].map(summary => summary.textContent);
    const item = note => {
      const [, first, rest] = note.match(/^(.+?\.) ([A-Z].*)$/s) ?? [];
      return el('li', {}, !rest ? note : el('details', { open: opened.includes(first) }, el('summary', {}, first), rest));
    };
    this.#notes.replaceChildren(...notes.length === 0 ? [] : [el('h2', {}, 'Notes'), el('ul', {}, notes.map(item))]);
  }

  static #row = numbers => [countText(numbers, 'requests'), countText(numbers, 'errors'), ...latencyCells(numbers)];

  static #cells(report) {
    const columns = ['#requests', '#errors', ...latencyColumns];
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
      ...latencyCells(step.latency)]));
    const checks = parts.flatMap(workflow => (workflow.checks ?? []).map(check => [
      workflow.name, check.step, check.name, numberText(check.passed), numberText(check.failed)]));
    return [el('h2', {}, 'Steps'),
      table('In the order of the job file', ['workflow', 'step', '#requests', '#errors', ...latencyColumns], steps),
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
      table('What each worker used; a long own delay means too little CPU',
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

function reportHead(status) {
  const report = status.report;
  const seconds = status.ended ? (Date.parse(status.ended) - Date.parse(status.submitted)) / 1000 : null;
  return el('header', {},
    el('h1', {}, status.name),
    el('p', { class: 'bar' }, badge(report?.conclusion ?? status.state, report?.totals.errors),
      status.reason && status.reason !== status.state ? el('span', {}, status.reason) : null),
    (report?.missingLoad ?? []).filter(missing => !missing.isTolerated).map(missing =>
      el('p', { class: 'warn', role: 'alert' }, `Load is missing: ${missing.text}.`)),
    status.slots.filter(slot => slot.loadUntil).map(slot => el('p', { class: 'warn', role: 'alert' },
      `Load may still run in ${slot.datacenter} until ${timeText(slot.loadUntil)}.`
      + (slot.silentSeconds ? ` It has been silent for ${spanText(slot.silentSeconds)}.` : ''))),
    el('p', { class: 'faint' }, [`job ${status.id}`,
      `submitted ${timeText(status.submitted)}${status.owner ? ` by ${status.owner}` : ''}`,
      seconds === null ? null : `ended after ${spanText(seconds)}`,
      report?.load ? `planned load: ${report.load.text}` : null].filter(Boolean).join(' · ')));
}
