// The result of a search for a limit: the answer, plots against load, and each job.
const search = JSON.parse(document.getElementById('data').textContent);
const loadText = load => load === null ? '–' : `${load.toLocaleString('en-US')} ${unitText(search.unit)}`;

// One point for each load. The last step at a load counts, as it does in the search.
const measured = search.jobs.filter(job => job.step !== null && !['failed', 'cancelled'].includes(job.verdict));
const points = [...new Map(measured.map(job => [job.load, job])).values()].sort((a, b) => a.load - b.load);

function resultOf(job) {
  const words = job.step === null ? { held: 'recovered', crossed: 'not recovered' } : {};
  const kind = { held: 'good', crossed: 'bad', failed: 'bad' }[job.verdict] ?? 'warn';
  return el('span', { class: kind }, words[job.verdict] ?? wordText(job.verdict));
}

function plotOf(title, unit, format, series) {
  const plot = new Plot(title, format, { unit });
  plot.show({
    axis: {
      title: `load (${unitText(search.unit)})`,
      positions: points.map(job => job.load),
      text: i => `${loadText(points[i].load)}: ${wordText(points[i].verdict)}`,
    },
    series: series.map(([name, valueOf]) => ({ name, values: points.map(job => valueOf(job) ?? null) })),
    hasDots: true,
  });
  return plot.element;
}

function plots() {
  const perSecond = value => `${figureText(value)}/s`;
  const due = ({ numbers }) => numbers.requests + numbers.dropped;
  return [
    plotOf('Throughput', 'requests/s', perSecond, [
      ...search.unit === 'requests/s' ? [['planned', job => job.load]] : [],
      ['successful', job => job.throughput],
    ]),
    plotOf('Latency', 'ms', msText,
      ['p50', 'p95', 'p99'].map(name => [name, job => job.numbers[`${name}Ms`]])),
    plotOf('Errors', '%', percentText, [
      ['not sent', job => due(job) === 0 ? null : job.numbers.dropped * 100 / due(job)],
      ['failed', job => job.numbers.errorRate * 100],
    ]),
    plotOf('Delay of the load generators', 'ms', msText,
      ['p50', 'p95'].map(name => [name, job => job.numbers.lag?.[`${name}Ms`]])),
  ];
}

function figures() {
  const best = points.find(job => job.load === search.held);
  const entries = [
    ['highest load that held', loadText(search.held)],
    ['lowest load that did not', loadText(search.missed)],
    ['successes/s where it held', figureText(best?.throughput)],
    ['p95 where it held', judgedMsText(best?.numbers.p95Ms)],
    ['trials', numberText(search.steps)],
  ];
  return el('dl', { class: 'figures' },
    entries.map(([name, value]) => el('div', {}, el('dt', {}, name), el('dd', {}, value))));
}

const outcomeKind = { targetLimit: 'good', maximumHolds: 'good', nothingHolds: 'bad', failed: 'bad' };
document.querySelector('main').append(
  el('div', { class: 'bar' }, el('h1', {}, search.name),
    el('span', { class: `badge ${outcomeKind[search.outcome] ?? 'warn'}` }, wordText(search.outcome))),
  el('p', {}, `Limit: ${search.text}.`),
  el('p', { class: 'faint' },
    `Searched from ${loadText(search.min)} to ${loadText(search.max)}. Thresholds: ${search.thresholds.join(', ')}.`),
  figures(),
  el('section', { class: 'plots' }, points.length > 0 ? plots() : []),
  el('h2', {}, 'Trials'),
  table('In their order. A recovery check repeats a low load, and is not a trial.',
    ['#trial', 'purpose', `#${unitText(search.unit)}`, '#successes/s', '#errors', '#not sent', '#p50', '#p95', '#p99',
      'result', '~reason', '#job'],
    search.jobs.map(job => [
      numberText(job.step), job.purpose, job.load.toLocaleString('en-US'), figureText(job.throughput),
      errorShareText(job.numbers), numberText(job.numbers.dropped), judgedMsText(job.numbers.p50Ms),
      judgedMsText(job.numbers.p95Ms), judgedMsText(job.numbers.p99Ms), resultOf(job), job.reason, job.id,
    ])),
  el('ul', {}, search.notes.map(note => el('li', {}, note))));
