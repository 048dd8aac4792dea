// The top of a result: how the job ended, what it sent to which target, and its totals.
// progress: that of a running job. It stands above all lines that come and go, so its button stays in place.
// iterations: the fact about them, if any.
function reportHead(status, progress, iterations) {
  const { report } = status;
  return el('header', {},
    el('div', { class: 'bar' }, el('h1', {}, status.name), badge(summaryOf(status))),
    el('p', { class: 'faint' }, `job ${status.id} · submitted `, el('span', { class: 'time' }, zonedTimeText(status.submitted)),
      status.owner ? ` by ${status.owner}` : null),
    progress && kept(progress), conclusionLine(status), reasonLine(status),
    el('dl', { class: 'facts' }, targetFact(report), loadFact(report), durationFact(status), iterations),
    alerts(status));
}

// A job's status in the form that a list of jobs has.
function summaryOf({ id, name, state, reason, submitted, owner, conclusion, report }) {
  const { requests, errors, p95Ms } = report.totals;
  return { id, name, state, reason, submitted, owner, requests, errors, p95Ms,
    conclusion: conclusion && report.conclusion, conclusionWords: conclusion?.words, why: conclusion?.why };
}

const findUntolerated = report => (report.missingLoad ?? []).filter(missing => !missing.isTolerated);

// Then the alerts about missing load are the conclusion.
const lacksLoad = report => report.conclusion === 'inconclusive' && findUntolerated(report).length > 0;

const conclusionLine = ({ conclusion, report }) => !conclusion || lacksLoad(report) ? null
  : el('p', { id: 'conclusion' }, el('b', {}, sentence(conclusion.text)));

// That all datacenters have completed goes without saying.
function reasonLine({ state, reason, report: { coverage } }) {
  const isWhole = state === 'completed' && coverage.completed === coverage.slots;
  return reason && reason !== state && !isWhole ? el('p', { id: 'reason' }, reason) : null;
}

function alerts({ report, slots, conclusion }) {
  const alert = (...text) => el('p', { class: 'alert', role: 'alert' }, text);
  return [
    report.isTestTarget ? alert('This was the built-in test target. Set --target to test your own system.') : null,
    findUntolerated(report).map(({ text, cure }) =>
      alert(el(lacksLoad(report) ? 'b' : 'span', {}, sentence(text)), cure ? [el('br'), sentence(cure)] : null)),
    (report.caveats ?? []).filter(text => !conclusion?.text.includes(text)).map(text => alert(`Note: ${visibleText(text)}.`)),
    slots.filter(slot => slot.loadUntil).map(slot => alert(
      `Load may still run in ${slot.datacenter} until ${zonedTimeText(slot.loadUntil)}.`
      + (slot.silentSeconds ? ` It has been silent for ${spanText(slot.silentSeconds)}.` : '')))];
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

const iterationsTellMore = ({ iterations: all, requests, errors }) => all
  && (all.unfinished > 0 || all.overdue > 0 || all.failed !== errors || all.completed + all.failed + all.cutOff !== requests);

// telling: the numbers of the workflows in which iterations tell more than requests do.
function iterationFact({ isTerminal, current }, telling) {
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

function totalFigures({ totals, coverage }) {
  const bound = coverage.isPartlyUnknown && !totals.isUnknown ? el('small', {}, 'at least ') : null;
  return el('dl', { class: 'figures' },
    figure('requests', [bound, countText(totals, 'requests')]),
    figure('errors', errorShareText(totals), totals.errors > 0 && 'bad'),
    figure('p50', judgedMsText(totals.p50Ms)), figure('p95', judgedMsText(totals.p95Ms)),
    figure('p99', judgedMsText(totals.p99Ms)), figure('longest', judgedMsText(totals.maxMs)),
    totals.dropped > 0 ? figure('never sent', numberText(totals.dropped), 'warn') : null);
}
