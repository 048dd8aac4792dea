// The top of a result: how the job ended, what it sent to which target, and its totals.
function reportHead(status) {
  const { report } = status, alert = (...text) => el('p', { class: 'alert', role: 'alert' }, text);
  return el('header', {},
    el('div', { class: 'bar' }, el('h1', {}, status.name), badge(report.conclusion ?? status.state, report.totals.errors),
      status.reason && status.reason !== status.state ? el('span', {}, status.reason) : null),
    el('p', { class: 'faint' }, `job ${status.id} · submitted `, el('span', { class: 'time' }, zonedTimeText(status.submitted)),
      status.owner ? ` by ${status.owner}` : null),
    el('dl', { class: 'facts' }, targetFact(report), loadFact(report), durationFact(status), iterationFact(status)),
    report.isTestTarget ? alert('This was the built-in test target. Set --target to test your own system.') : null,
    (report.missingLoad ?? []).filter(missing => !missing.isTolerated).map(({ text, cure }) =>
      alert(el('b', {}, sentence(text)), cure ? [el('br'), sentence(cure)] : null)),
    (report.caveats ?? []).map(text => alert(`Note: ${visibleText(text)}.`)),
    status.slots.filter(slot => slot.loadUntil).map(slot => alert(
      `Load may still run in ${slot.datacenter} until ${zonedTimeText(slot.loadUntil)}.`
      + (slot.silentSeconds ? ` It has been silent for ${spanText(slot.silentSeconds)}.` : ''))));
}

const sentence = text => visibleText(`${text[0].toUpperCase()}${text.slice(1)}.`);

const fact = (name, text, more = null) =>
  el('div', {}, el('dt', {}, name), el('dd', {}, text, more ? el('small', {}, more) : null));

function targetFact({ targets = [] }) {
  const [first, ...more] = targets.map(visibleText);
  return first ? fact(more.length > 0 ? 'targets' : 'target', first, more.join(', ')) : null;
}

// The phrase begins with the rate or the users, and goes on with how datacenters share them.
function loadFact({ load }) {
  if (!load) return null;
  const [, level = load.text, more] = load.text.match(/^(.+?) (?:on the target[;,]? ?|(?=on \d+ targets))(.*)$/) ?? [];
  return fact('planned load', level, more);
}

function durationFact({ report, submitted, ended }) {
  const took = ended ? durationText((Date.parse(ended) - Date.parse(submitted)) / 1000) : null;
  if (!report.plannedSeconds) return took && fact('duration', took, 'from submission to end');
  const mayEndSooner = /; \d+ iterations? in all/.test(report.load?.text ?? '');
  return fact('planned duration', `${mayEndSooner ? 'at most ' : ''}${durationText(report.plannedSeconds)}`,
    took && `ended ${took} after submission`);
}

// Only of the workflows in which iterations tell more than requests do.
function iterationFact({ report, isTerminal, current }) {
  const telling = report.workflows.map(each => each.numbers).filter(({ iterations: all, requests, errors }) => all
    && (all.unfinished > 0 || all.overdue > 0 || all.failed !== errors || all.completed + all.failed + all.cutOff !== requests));
  if (telling.length === 0) return null;
  const count = name => telling.reduce((sum, each) => sum + (each.iterations[name] ?? 0), 0);
  // Until the job ends, cutOff includes the iterations that are under way.
  const running = Math.min(count('cutOff'), current?.runningIterations ?? 0);
  const others = [[count('overdue'), 'of them overdue'], [count('failed'), 'failed'], [count('unfinished'), 'unfinished'],
    [running, 'under way'], [count('cutOff') - running, isTerminal ? 'cut off' : 'interrupted']]
    .filter(([number]) => number > 0).map(([number, words]) => `${numberText(number)} ${words}`);
  return fact('iterations', `${numberText(count('completed'))} completed`, others.join(', '));
}

// A count that was never reported is not 0.
const countText = (numbers, name) => numbers.isUnknown ? 'unknown' : numberText(numbers[name]);

const figure = (name, text, kind) => el('div', {}, el('dt', {}, name), el('dd', { class: kind }, text));

function totalFigures(totals) {
  return el('dl', { class: 'figures' },
    figure('requests', countText(totals, 'requests')), figure('errors', errorShareText(totals), totals.errors > 0 && 'bad'),
    figure('p50', judgedMsText(totals.p50Ms)), figure('p95', judgedMsText(totals.p95Ms)),
    figure('p99', judgedMsText(totals.p99Ms)), figure('longest', judgedMsText(totals.maxMs)),
    totals.dropped > 0 ? figure('never sent', numberText(totals.dropped), 'warn') : null);
}
