// The result of a job: final in a report, preliminary on the live page.
class ReportView {
  element = el('div', { class: 'report' });
  #plots = new ReportPlots();
  #steps = new PartsTable('step', this.#plots, () => this.#draw());
  #datacenters = new PartsTable('datacenter', this.#plots, () => this.#draw());
  // The names of the workflows whose iterations the head counts.
  #iterating = new Set();
  #linkTo;
  #status;
  #live;

  // linkTo(id): the address of a section.
  constructor(linkTo) {
    this.#linkTo = linkTo;
    // This replaces the handler of the job that the live page showed before.
    window.onbeforeprint = () => this.#unfoldForPrinting();
  }

  // status: a job's status with its report. live: what only the live page has: the elements `progress` and
  // `current`, and `scheduling`, a function that makes that section.
  show(status, live = {}) {
    this.#status = status;
    this.#live = live;
    this.#draw();
  }

  #draw() {
    const status = this.#status, { report } = status, { progress, current, scheduling } = this.#live;
    const waits = status.state === 'accepted' && report.totals.requests === 0;
    this.#plots.frame = TimeFrame.of(report, status.isTerminal);
    const sections = present(waits ? this.#whileWaiting(scheduling?.()) : this.#sections(scheduling?.()));
    const totals = totalFigures(report), figures = !current ? totals
      : el('div', { class: 'so-far' }, el('div', {}, el('p', { class: 'label' }, 'Since the start'), totals), kept(current));
    update(this.element, reportHead(status, progress, this.#iterationFact()), waits ? null : figures,
      contents(sections, this.#linkTo), sections);
    markSection();
  }

  // An iteration that is under way tells more than requests do, but only for a moment. The line must not flicker.
  #iterationFact() {
    const { report: { workflows }, isTerminal } = this.#status;
    if (isTerminal) this.#iterating.clear();
    for (const { name, numbers } of workflows) if (iterationsTellMore(numbers)) this.#iterating.add(name);
    const telling = workflows.filter(({ name, numbers }) => numbers.iterations && this.#iterating.has(name));
    return iterationFact(this.#status, telling.map(each => each.numbers));
  }

  // Nobody can open anything on paper.
  #unfoldForPrinting() {
    if (!this.#status) return;
    const showAllRows = isOn => {
      this.#steps.showsAll = this.#datacenters.showsAll = isOn;
      this.#draw();
    };
    showAllRows(true);
    const folded = [...this.element.querySelectorAll('details:not([open])')];
    for (const details of folded) details.open = true;
    addEventListener('afterprint', () => {
      for (const details of folded) details.open = false;
      showAllRows(false);
    }, { once: true });
  }

  // Only the steps before the load can have numbers.
  #whileWaiting(scheduling) {
    const status = this.#status;
    return [scheduling, decisionsSection(status.report), notesSection(status.report),
      status.before ? stepsSection(status, this.#plots, this.#steps) : null, errorsSection(status.report)];
  }

  // The reader of an ended job asks for the verdict first. The reader of a running one watches the plots.
  #sections(scheduling) {
    const status = this.#status, { report } = status, thresholds = thresholdsSection(status);
    const plots = section('plots', 'Plots', 'Plots', plotRow(this.#plots.ofJob(report))
      ?? (status.isTerminal ? null : el('p', { class: 'faint' }, 'No requests are reported yet.')));
    return [status.isTerminal ? [thresholds, plots] : [plots, thresholds], decisionsSection(report), notesSection(report),
      incompleteSection(status),
      baselineSection(report), stepsSection(status, this.#plots, this.#steps), metricsSection(report), errorsSection(report),
      assetsSection(report), slowestSection(report),
      datacentersSection(status, this.#plots, this.#datacenters), scheduling];
  }
}
