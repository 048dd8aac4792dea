// Sections that only some reports have: the baseline, phases, streams, traffic and steps apart.
const phaseNames = { lookup: 'look-up', connecting: 'connecting', tls: 'TLS', waiting: 'waiting', receiving: 'receiving' };
const latencyColumns = ['#p50 ms', '#p95 ms', '#p99 ms', '#longest ms'];
const latencyCells = latency => ['p50Ms', 'p95Ms', 'p99Ms', 'maxMs'].map(name => figureText(latency?.[name]));

// Each step, and each workflow that has no steps, with its numbers.
function stepsOf(report) {
  const isOnly = report.workflows.length === 1;
  return report.workflows.flatMap(({ name, numbers, steps }) => !steps ? [{ name, numbers }]
    : steps.map(step => ({ name: isOnly ? step.name : `${name}: ${step.name}`, numbers: step })));
}

const severalDatacenters = report => report.datacenters.length > 1 ? report.datacenters : [];

function baselineSection({ baseline }) {
  if (!baseline) return [];
  const kinds = { worse: 'bad', tolerated: 'warn', better: 'good' };
  const placeOf = ({ datacenter, workflow, step, stage }) => datacenter
    ?? [workflow ?? 'all', step, stage && `stage ${stage}`].filter(Boolean).join(' · ');
  // A job can have hundreds of parts, so only those that differ get a row.
  const shown = [...baseline.differences, ...baseline.parts ?? []]
    .filter(each => !(each.datacenter ?? each.workflow) || each.change in kinds);
  const rows = shown.map(each => {
    const { metric, a, b, change } = each;
    const text = value => metric === 'error rate' && value !== null ? `${figureText(100 * value)}%` : figureText(value);
    return [el('span', { class: kinds[change] ?? 'faint' }, wordText(change)), placeOf(each), metric, text(a), text(b)];
  });
  return [el('h2', {}, 'Baseline'),
    table(`Compared with job ${baseline.id}; up to ${+(100 * baseline.tolerance).toFixed(2)}% worse is tolerated`,
      ['verdict', 'part', 'metric', '#baseline', '#this run'], rows)];
}

// A request that uses an open connection spends no time on connecting, and counts with 0.
const phaseAverages = ({ phases, requests }) => Object.keys(phaseNames).map(name =>
  phases[name] ? phases[name].avgMs * phases[name].count / requests : 0);

function phasesSection(report) {
  const measured = parts => parts.filter(({ numbers }) => numbers.phases && numbers.requests > 0)
    .map(({ name, numbers }) => ({ name, times: phaseAverages(numbers) }));
  const steps = measured(stepsOf(report)), datacenters = measured(severalDatacenters(report));
  if (steps.length === 0) return [];
  const longest = Math.max(...[...steps, ...datacenters].map(part => sumOf(part.times)));
  const legend = el('div', { class: 'legend' }, Object.values(phaseNames).map((name, i) => el('span', {},
    el('svg', { viewBox: '0 0 12 8' }, el('rect', { class: `f${i}`, width: 12, height: 8 })), ` ${name}`)));
  const bars = (what, parts) => parts.length === 0 ? '' : table(`Average of a request, by ${what}`,
    [what, 'phases', '#total ms', ...Object.values(phaseNames).map(name => `#${name} ms`)],
    parts.map(({ name, times }) => [name, phaseBar(times, longest), ...[sumOf(times), ...times].map(figureText)]));
  const rows = Object.entries(phaseNames).map(([key, name]) => [name, report.totals.phases?.[key]])
    .filter(([, phase]) => phase).map(([name, phase]) => timingRow([name], phase));
  return [el('h2', {}, 'Where the time goes'), legend, bars('step', steps), bars('datacenter', datacenters),
    table('Each phase, of the requests that had it', ['phase', '#requests', '#average ms', ...latencyColumns], rows)];
}

const timingRow = (names, timing) => [...names, numberText(timing.count), figureText(timing.avgMs), ...latencyCells(timing)];

function phaseBar(times, longest) {
  const share = time => `${longest > 0 ? (100 * time / longest).toFixed(2) : 0}%`;
  const texts = Object.values(phaseNames).map((name, i) => `${name} ${msText(times[i])}`);
  return el('svg', { class: 'phases', role: 'img', 'aria-label': texts.join(', ') }, times.map((time, i) =>
    el('rect', { class: `f${i}`, x: share(sumOf(times.slice(0, i))), width: share(time), height: '100%' },
      el('title', {}, texts[i]))));
}

function streamsSection(report) {
  const rows = stepsOf(report).flatMap(({ name, numbers: { phases } }) =>
    [['to the first event', phases?.firstEvent], ['between events', phases?.betweenEvents]]
      .filter(([, timing]) => timing).map(([what, timing]) => timingRow([name, what], timing)));
  return rows.length === 0 ? [] : [el('h2', {}, 'Streamed answers'),
    table('By step', ['step', 'time', '#count', '#average ms', ...latencyColumns], rows)];
}

function runsSection(report) {
  const rows = [
    ...report.workflows.filter(({ numbers }) => numbers.phases?.run?.count < numbers.requests)
      .map(({ name, numbers }) => timingRow([name, 'whole run'], numbers.phases.run)),
    ...stepsOf(report).filter(({ numbers }) => numbers.phases?.withRedirects)
      .map(({ name, numbers }) => timingRow([name, 'step with its redirects'], numbers.phases.withRedirects))];
  return rows.length === 0 ? [] : [el('h2', {}, 'Whole runs and redirects'),
    table('Times over several requests', ['workflow or step', 'time', '#count', '#average ms', ...latencyColumns], rows)];
}

function trafficSection(report) {
  const isCounted = ({ numbers }) => numbers.statuses !== undefined || numbers.connections !== undefined;
  const steps = stepsOf(report).filter(isCounted);
  if (steps.length === 0) return [];
  const row = ({ name, numbers }) => [name,
    (numbers.statuses ?? []).map(({ status, count }) => el('span', { class: 'status' },
      el('b', { class: status >= 400 ? 'bad' : null }, String(status ?? 'other')), ` × ${numberText(count)} `)),
    numberText(numbers.connections), numbers.bytesSent === undefined ? '–' : bytesText(numbers.bytesSent),
    bytesText(numbers.bytesReceived)];
  const traffic = (what, parts) => parts.length === 0 ? '' : table(`By ${what}`,
    [what, '~answers by status', '#new connections', '#sent', '#received'], parts.map(row));
  return [el('h2', {}, 'Statuses and connections'),
    traffic('step', steps.length > 1 ? [...steps, { name: 'all', numbers: report.totals }] : steps),
    traffic('datacenter', severalDatacenters(report).filter(isCounted))];
}

function apartSection(status) {
  const apart = status.report.apart ?? [];
  const places = ['before', 'after'].filter(role => status[role]).map(role => {
    const { state, worker, datacenter, reason } = status[role];
    return [role, el('span', { class: state === 'failed' ? 'bad' : null }, wordText(state)), worker ?? datacenter ?? '–', reason];
  });
  if (apart.length === 0 && places.length === 0) return [];
  const rowsOf = (list, cells) => apart.flatMap(part => (part[list] ?? []).map(each =>
    [part.workflow ? `${part.role} of ${part.workflow}` : part.role, ...cells(each)]));
  const some = (caption, columns, rows) => rows.length === 0 ? '' : table(caption, ['part', ...columns], rows);
  return [el('h2', {}, 'Steps apart from the load'),
    some('Once for the whole job', ['state', 'where', '~why'], places),
    some('These requests are in no other number or plot', ['step', '#requests', '#errors', ...latencyColumns], rowsOf('steps',
      step => [step.name, numberText(step.requests), numberText(step.errors), ...latencyCells(step.latency)])),
    some('Their checks', ['step', 'check', '#passed', '#failed'], rowsOf('checks',
      check => [check.step, check.name, numberText(check.passed), numberText(check.failed)])),
    some('Their errors', ['~kind', '#requests'], rowsOf('errorKinds', kind => [kind.kind, numberText(kind.count)]))];
}
