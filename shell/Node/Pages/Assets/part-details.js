// What an opened row shows of a step, a workflow or a datacenter: its times, its traffic and its checks.
const phaseKinds = [
  { key: 'lookup', name: 'look-up', colour: 'c3' }, { key: 'connecting', name: 'connecting', colour: 'c1' },
  { key: 'tls', name: 'TLS', colour: 'c7' }, { key: 'waiting', name: 'waiting', colour: 'c0' },
  { key: 'receiving', name: 'receiving', colour: 'c6' }];
const latencyFields = ['p50Ms', 'p95Ms', 'p99Ms', 'maxMs'];

// A request that uses an open connection spends no time on connecting, and counts with 0.
const phaseAverages = ({ phases, requests }) => phaseKinds.map(({ key }) =>
  phases?.[key] && requests > 0 ? phases[key].avgMs * phases[key].count / requests : 0);

function phaseBar(times, longest) {
  const share = time => `${(100 * time / longest).toFixed(2)}%`;
  const texts = phaseKinds.map(({ name }, i) => `${name} ${msText(times[i])}`);
  return el('svg', { class: 'phases', role: 'img', 'aria-label': texts.join(', ') }, times.map((time, i) =>
    el('rect', { class: phaseKinds[i].colour, x: share(sumOf(times.slice(0, i))), width: share(time), height: '100%' },
      el('title', {}, texts[i]))));
}

const phaseLegend = () => el('div', { class: 'legend' }, el('span', { class: 'faint' }, 'Phases of an average request:'),
  phaseKinds.map(({ name, colour }) => el('span', {}, swatch(colour), name)));

// The time of a whole run, or of a step with its redirects. Where each was one request, it says nothing new.
const overSeveral = ({ phases, requests }, key) => phases?.[key]?.count < requests ? phases[key] : null;

function partDetails({ numbers, checks = [] }) {
  return el('div', { class: 'beside' }, el('div', { class: 'wide' }, timesTable(numbers)),
    el('div', {}, trafficList(numbers), checks.length === 0 ? null : bareTable('Checks', ['check', '#passed', '#failed'],
      checks.map(({ name, passed, failed }) => [visibleText(name), numberText(passed),
        el('span', { class: failed > 0 ? 'bad' : null }, numberText(failed))]))));
}

function timesTable(numbers) {
  const { phases = {}, requests } = numbers, averages = phaseAverages(numbers), hasPhases = sumOf(averages) > 0;
  const times = [['request', { ...numbers, count: requests }, sumOf(averages)],
    ...phaseKinds.map(({ key, name, colour }, i) => [[swatch(colour), name], phases[key], averages[i]]),
    ['to the first event', phases.firstEvent], ['between events', phases.betweenEvents],
    ['step with its redirects', overSeveral(numbers, 'withRedirects')], ['whole iteration', overSeveral(numbers, 'run')]];
  const rows = times.filter(([, timing]) => timing).map(([name, timing, share]) => [name, numberText(timing.count),
    ...[...latencyFields.map(field => timing[field]), ...hasPhases ? [timing.avgMs, share] : []].map(figureText)]);
  return bareTable('Times', ['time in ms', '#count', '#p50', '#p95', '#p99', '#longest',
    ...hasPhases ? ['#average', '#per request'] : []], rows);
}

function trafficList({ statuses = [], errorKinds = [], connections, bytesSent, bytesReceived }) {
  const row = (name, content) => content.length === 0 ? null : [el('dt', {}, name), el('dd', {}, content)];
  const times = (name, count, isBad) => el('span', { class: 'status' },
    el('b', { class: isBad ? 'bad' : null }, name), ` × ${numberText(count)} `);
  return el('dl', { class: 'pairs' },
    row('responses', statuses.map(({ status, count }) => times(String(status ?? 'other'), count, status >= 400))),
    row('errors', errorKinds.map(({ kind, count }) => times(visibleText(kind), count, true))),
    row('connections', connections === undefined ? '' : `${numberText(connections)} new`),
    row('sent', bytesSent === undefined ? '' : bytesText(bytesSent)), row('received', bytesText(bytesReceived)));
}
