// The runs of one job name over time.
const runsMax = 50;
const runsLink = name => `#/runs/${encodeURIComponent(name)}`;

// The numbers that the page keeps of a run's report.
function runNumbers(report) {
  const { requests, errors, p50Ms, p95Ms, p99Ms, isUnknown } = report.totals;
  if (isUnknown || requests === 0) return {};
  // The first and the last interval are cut off. Some load tools have no timeline.
  const whole = report.timeline?.intervals.slice(1, -1) ?? [];
  const seconds = Math.max(0, ...report.workers.map(worker => worker.numbers.loadSeconds));
  const rate = whole.length > 0 ? sumOf(whole.map(each => each.requests)) / (whole.length * report.timeline.seconds)
    : seconds > 0 ? requests / seconds : null;
  return { requests, errors, p50Ms, p95Ms, p99Ms, rate, errorPercent: 100 * errors / requests, load: report.load?.text };
}

class RunsView {
  #ended = [];
  #shown = null;
  #verdicts = el('p', { class: 'verdicts' });
  #plots = [
    ['Latency', 'ms', msText, { p50: 'p50Ms', p95: 'p95Ms', p99: 'p99Ms' }],
    ['Rate', 'requests/s', figureText, { requests: 'rate' }],
    ['Errors', '% of requests', percentText, { errors: 'errorPercent' }],
  ].map(([title, unit, format, fields]) => ({ fields,
    plot: new Plot(title, format, { unit, onOpen: i => location.hash = `#/jobs/${this.#ended[i].id}` }) }));
  #figures = el('section', { hidden: true }, this.#verdicts,
    el('div', { class: 'plots' }, this.#plots.map(each => each.plot.element)));
  #table = el('div');
  element = el('div', {}, this.#figures, this.#table);

  // numbersOf: gives what runNumbers made of a job; nothing until its report is read.
  show(list, numbersOf) {
    const runs = list.jobs.map(job => ({ ...job, ...numbersOf(job) }));
    // New links would take the focus from the reader.
    const shown = JSON.stringify([runs, list.missing, list.unsearchedUntil]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.#ended = runs.filter(hasEnded).reverse();
    this.#figures.hidden = this.#ended.length === 0;
    this.#verdicts.replaceChildren(el('span', { class: 'faint' }, 'Verdicts, oldest first:'), ...this.#ended.map(RunsView.#verdict));
    this.#draw(this.#ended);
    this.#table.replaceChildren(runs.length === 0 ? el('p', {}, 'No job has this name.') : RunsView.#rows(runs),
      list.missing.length === 0 ? '' : el('p', { class: 'warn' }, `Jobs may be missing: no full response from ${list.missing.join(', ')}.`),
      !list.unsearchedUntil ? '' : el('p', { class: 'faint' }, `Jobs that ended by ${timeText(list.unsearchedUntil)} may be missing.`));
  }

  #draw(runs) {
    const times = runs.map(run => timeText(run.submitted)), isOneDay = times.every(time => time.startsWith(times[0].slice(0, 10)));
    const ticks = times.map((time, at) => ({ at, text: isOneDay ? time.slice(11) : time.slice(5, 16) })).reverse();
    const axis = { title: `jobs, by time of submission (${isOneDay ? 'h:min:s' : 'month-day h:min'}, ${zoneText()})`,
      positions: [...runs.keys()], ticks, text: i => `${zonedTimeText(runs[i].submitted)}, ${verdictText(runs[i])}` };
    for (const { plot, fields } of this.#plots)
      plot.show({ axis, hasDots: true, series: Object.entries(fields).map(([name, field]) =>
        ({ name, values: runs.map(run => run[field] ?? null), colour: percentileColours[name] ?? 'c0' })) });
  }

  static #verdict(run) {
    const word = run.conclusion ?? run.state, { className, textContent } = badge(run);
    const text = `${timeText(run.submitted)}: ${textContent}`;
    return el('a', { href: `#/jobs/${run.id}`, class: className, title: text, 'aria-label': text },
      { passed: '✓', failed: '✗', thresholdCrossed: '✗', inconclusive: '?' }[word] ?? '–');
  }

  static #rows(runs) {
    return table(runs.length === runsMax ? `The newest ${runsMax} jobs` : 'Newest first',
      [`submitted (${zoneText()})`, 'conclusion', '#requests/s', '#errors', '#p50 ms', '#p95 ms', '#p99 ms', '~planned load', 'owner'],
      runs.map(run => [el('a', { href: `#/jobs/${run.id}`, class: 'time' }, timeText(run.submitted)),
        badge(run), figureText(run.rate), errorShareText(run),
        ...[run.p50Ms, run.p95Ms, run.p99Ms].map(judgedText), run.load ?? '–', run.owner ?? '–']));
  }
}

const hasEnded = job => ['completed', 'failed', 'cancelled'].includes(job.state);

// A result changes only when a datacenter reports late, and then its count of requests does.
const knownRuns = new Map();
const runKey = job => `${job.id} ${job.requests}`;

async function showRuns(main, name, signal) {
  const view = new RunsView();
  document.title = `History of ${name} – Hyperscale`;
  main.replaceChildren(el('nav', {}, el('a', { href: '#/' }, '← All jobs')), el('h1', {}, `History of ${name}`), trouble, view.element);
  await repeat(signal, async () => {
    const list = await read(`/v1/jobs?limit=${runsMax}&name=${encodeURIComponent(name)}`, signal);
    const show = () => view.show(list, job => knownRuns.get(runKey(job)));
    show();
    // One by one, because a report can be large. One that cannot be read must not hide the others.
    let fault = null;
    for (const job of list.jobs.filter(each => hasEnded(each) && !knownRuns.has(runKey(each)))) {
      try {
        knownRuns.set(runKey(job), runNumbers((await read(`/v1/jobs/${job.id}`, signal)).report));
        show();
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        fault = error;
      }
    }
    if (fault) throw fault;
  });
}
