// What the reader has chosen, and the keys and buttons that change it.

const view = {
  runs: [], run: null, difference: null,
  step: null, chain: [], past: null,
  from: 0, until: Infinity, isSpread: false,
  topics: TOPICS.map((_, topic) => topic !== ROUTINE), onlyPast: null, shown: [], listed: [],
  tab: 'Step', stateLane: null, field: '',
};

const KEYS = [
  ['↓ j', 'next step', () => move(1)],
  ['↑ k', 'previous step', () => move(-1)],
  ['→ l', 'next step of this node', () => move(1, view.step.lane)],
  ['← h', 'previous step of this node', () => move(-1, view.step.lane)],
  ['Home', 'first step', () => select(view.run.steps[view.shown[0]])],
  ['End', 'last step', () => select(view.run.steps[view.shown.at(-1)])],
  ['c', 'go to the cause', () => jumpTo(view.step.cause)],
  ['r', 'go to the first result', () => jumpTo(view.run.steps.find(step => step.cause === view.step))],
  ['p', 'show only the past of this step', togglePast],
  ['+ =', 'zoom in', () => zoom(.5)],
  ['-', 'zoom out', () => zoom(2)],
  ['0', 'show the whole run', () => { spread(false); showTimes(0, Infinity); }],
  ['x', 'spread the steps, or keep time to scale', () => spread(!view.isSpread)],
  ['z', 'zoom to the causes', showChain],
  ['[ ]', 'move in time', key => pan((view.until - view.from) * (key === '[' ? -.25 : .25))],
  ['/', 'filter; -word hides steps', () => byId('filter').focus()],
  ['1 2 3 4', TOPICS.join(', '), key => toggleTopic(key - 1)],
  ['e w s f d', Object.keys(PANELS).join(', '), key => showTab(Object.keys(PANELS)['ewsfd'.indexOf(key)])],
  ['o', 'the other run', () => showRun(view.runs.find(run => run !== view.run) ?? view.run)],
  ['t', 'light or dark', () => { document.documentElement.classList.toggle('dark'); draw(); }],
  ['?', 'this list', () => byId('keys').showModal()],
];

const actionOf = key => KEYS.find(([keys]) => keys.split(' ').includes(key))?.[2];

function onKey(event) {
  if (event.metaKey || event.ctrlKey !== event.altKey || byId('keys').open) return;
  if (event.target.matches('input, select')) {
    if (event.key === 'Enter' || event.key === 'Escape') byId('steps').focus();
    return;
  }
  const key = { ArrowDown: '↓', ArrowUp: '↑', ArrowRight: '→', ArrowLeft: '←' }[event.key] ?? event.key;
  if (!actionOf(key)) return;
  event.preventDefault();
  actionOf(key)(key);
}

function select(step) {
  if (!step) return;
  Object.assign(view, { step, chain: view.run.chainOf(step), past: view.run.pastOf(step) });
  if (step.time < view.from || step.time > view.until) centreOn(step.time);
  location.replace(`#${'AB'[view.runs.indexOf(view.run)]}${view.run.numberOf(step)}`);
  scrollToStep();
  showTab();
  draw();
}

/** Back returns from a jump. Walking with the arrow keys would fill the history, so it only selects. */
function jumpTo(step) {
  if (step && step !== view.step) history.pushState(null, '');
  select(step);
}

function move(by, lane) {
  const { listed, run, step } = view;
  let at = lastAtMost(listed, step.index) + by;
  while (lane && at in listed && run.steps[listed[at]].lane !== lane) at += by;
  select(run.steps[listed[at]]);
}

function applyFilter() {
  view.shown = view.run.filter(view.topics, byId('filter').value, view.onlyPast);
  view.topics.forEach((isOn, topic) => byId('topics').children[topic].ariaPressed = isOn);
  byId('past').ariaPressed = !!view.onlyPast;
  fill(byId('count'), `${counted(view.shown.length)} of ${counted(view.run.steps.length)} steps`);
  scrollToStep();
  draw();
}

function toggleTopic(topic) {
  view.topics[topic] = !view.topics[topic];
  applyFilter();
}

function spread(isOn) {
  byId('spread').ariaPressed = view.isSpread = isOn;
  draw();
}

function togglePast() {
  view.onlyPast = view.onlyPast ? null : view.past;
  applyFilter();
}

function failureBox({ failure, rule, outcome }) {
  const stackTrace = make('details', make('summary', 'Stack trace'), make('pre', outcome));
  return make('details.bad', make('summary', failure), rule && make('p', `The rule: ${rule}.`), stackTrace);
}

function showHeading({ heading, stepsBefore, stepsAfter }) {
  fill(byId('title'), document.title = heading.title);
  fill(byId('figures'), heading.figures);
  fill(byId('outcome'),
    heading.failure ? failureBox(heading) : make('div.good', `✓ ${heading.outcome}`),
    stepsBefore + stepsAfter > 0 && make('div.fault', `This page leaves out ${counted(stepsBefore)} earlier `,
      `and ${counted(stepsAfter)} later steps. Choose others with --html-from and --html-steps.`));
}

function showRun(run, step = run.stepAt(view.step.time)) {
  if (!step) return;
  Object.assign(view, { run, step, onlyPast: null, stateLane: null });
  [...byId('runs').children].forEach((one, i) => one.ariaPressed = view.runs[i] === run);
  showHeading(run);
  showTimes(view.from, view.until);
  applyFilter();
  select(step);
}

/** Goes to a step such as #A120. False if the address names none. */
function followAddress() {
  const run = view.runs['AB'.indexOf(location.hash[1])];
  const step = run?.steps[location.hash.slice(2) - 1 - run.stepsBefore];
  if (step && step !== view.step) showRun(run, step);
  return !!step;
}

/** Opens at the first difference, or else at the failure, or else with the whole run. */
function showFirst() {
  const [run] = view.runs;
  const failure = run.marks.find(mark => mark.kind === 'failure');
  const step = run.steps[view.difference.step - run.stepsBefore] ?? (failure && run.stepAt(failure.at));
  if (view.runs.length > 1) view.tab = 'Difference';
  const isLinked = followAddress();
  if (!isLinked) showRun(run, step ?? run.steps.find(one => topicOf(one) === 0) ?? run.steps[0]);
  if (isLinked || step) showChain();
}

function listen() {
  const tabs = Object.keys(PANELS).slice(0, view.runs.length > 1 ? undefined : -1);
  fill(byId('tabs'), tabs.map(name => button('button', () => showTab(name), name)));
  fill(byId('topics'), TOPICS.map((name, i) => button(`button.topic${i}`, () => toggleTopic(i), name)));
  if (view.runs.length > 1)
    fill(byId('runs'), view.runs.map((run, i) => button('button', () => showRun(run), `Run ${'AB'[i]}`)));
  fill(byId('keys'), make('h2', 'Keys'), KEYS.map(([keys, what]) => make('div', make('kbd', keys), what)),
    make('p',
      'Drag the diagram to move it, and turn the wheel to zoom. Drag over the overview to choose a time.'),
    make('p', 'A dot is a step, and an arrow is a message. A red cross is a message that was not received. ',
      'A red bar is a node that is down. An amber line is a fault.'),
    button('button', () => byId('keys').close(), 'Close'));
  const keyOfButton = { theme: 't', help: '?', past: 'p', spread: 'x', in: '+', out: '-', all: '0' };
  for (const [id, key] of Object.entries(keyOfButton)) byId(id).onclick = actionOf(key);
  byId('filter').oninput = applyFilter;
  byId('steps').onscroll = listSteps;
  new ResizeObserver(scrollToStep).observe(byId('steps'));
  addEventListener('keydown', onKey);
  addEventListener('hashchange', followAddress);
  listenToDiagram();
}

async function start() {
  document.documentElement.classList.toggle('dark', matchMedia('(prefers-color-scheme: dark)').matches);
  const text = atob(byId('data').textContent);
  const bytes = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
  const { runs, step, state } =
    await new Response(new Response(bytes).body.pipeThrough(new DecompressionStream('gzip'))).json();
  Object.assign(view, { runs: runs.map(run => new Run(run)), difference: { step, state } });
  for (const run of view.runs) {
    const at = run.time[step - run.stepsBefore];
    if (at >= 0)
      run.marks.push({ kind: 'difference', name: 'runs differ', at, until: at, nodes: [], text: '' });
    run.marks.sort((a, b) => a.at - b.at);
  }
  showHeading(view.runs[0]);
  if (view.runs[0].steps.length === 0) return document.querySelector('main').remove();
  listen();
  showFirst();
}

start().catch(error => {
  fill(byId('title'), `This browser cannot open the run: ${error.message}`);
  throw error;
});
