// The tabs beside the diagram.

const CHAIN_PAGE = 30;
const CAUSES_DRAWN = 14;
const SOURCES_MAX = 4;

const stepHeading = step => [
  make('h2', `Step ${view.run.numberOf(step)} · ${step.lane.name}`),
  faint(`at ${seconds(step.time)}; its own clock shows ${seconds(view.run.ownTime[step.index])}`),
];

function causeText({ cause, via, from, time }) {
  const how = from ? 'sent' : via ? `follows ${via.subject.kind}` : 'deadline set';
  return `${how} ${lengthText(time - cause.time)} earlier, in step ${view.run.numberOf(cause)}`;
}

function fateOf(step, item) {
  const { run } = view;
  if (item.left === -1) return make('div.bad', 'waited for the disk, and never left');
  const results = item.peer ? item.results : item.results.slice(-1);
  return [
    run.steps[item.left]
      && make('div.faint', `waited ${lengthText(run.time[item.left] - step.time)} for the disk`),
    results.map((result, i) => make('div', link(result, faint(
      `↳ ${item.peer ? `received${i ? ' again' : ''}` : result.input.subject.kind} `,
      `${lengthText(result.time - step.time)} later, in step ${run.numberOf(result)}`)))),
    item.peer?.root && !results.length && make('div.bad', 'not received before the page ends'),
  ];
}

const effectText = item => [make('b', kindText(item)), item.peer && ` to ${item.peer.name}`];

const lineText = item => item.line && make('div.source', item.line);

/** The lines of what a step has decided, and of the effect that has led on. */
function sourcesOf(step, via) {
  const items = [...step.inner, ...via ? [] : step.effects].filter(item => item.subject.topic === 0);
  return [...items.slice(0, SOURCES_MAX), via].filter(item => item?.line)
    .map(item => make('div.source', `${item.subject.kind}: ${item.line}`));
}

function stepPanel({ step }) {
  const { root } = step.lane;
  const changes = differences(root, step.version - 1, root, step.version);
  return [
    stepHeading(step),
    make('h3', 'Input'),
    make('div.card', make('b', inputText(step)),
      step.cause && make('div', link(step.cause, faint(`↰ ${causeText(step)}`))), itemTree(step.input)),
    step.inner.length > 0 && make('h3', `Within the node (${step.inner.length})`),
    paged(step.inner, 20, item =>
      make('div.card', effectText(item), lineText(item), item.subject.topic === 0 && itemTree(item))),
    make('h3', `Effects (${step.effects.length})`),
    paged(step.effects, 20, item =>
      make('div.card', effectText(item), lineText(item), fateOf(step, item), itemTree(item))),
    make('h3', `Changes of the state (${changes.length})`),
    changeList(changes),
  ];
}

function whyPanel({ run, step, chain, past }) {
  const size = [...past].reduce((sum, [lane, last]) => sum + lastAtMost(lane.steps, last) + 1, -1);
  const faults = run.marks.filter(mark =>
    [...past].some(([lane, last]) => affects(mark, lane) && mark.at <= run.time[last]));
  return [
    stepHeading(step),
    make('p', `${counted(size)} steps can have influenced it; their lanes are shaded. `,
      'These are its direct causes, newest first.'),
    button('button', showChain, 'Zoom to the causes'),
    make('ol.chain', paged(chain, CHAIN_PAGE, one => make('li',
      link(one, make('b', one.lane.name), ' ', inputText(one)), make('div', effectsText(one)),
      sourcesOf(one, chain[chain.indexOf(one) - 1]?.via),
      faint(one.cause ? causeText(one) : 'came from outside, or from before the page begins')))),
    make('h3', `Faults in its past (${faults.length})`),
    paged(faults.reverse(), 5, markCard),
  ];
}

function statePanel({ run, step, stateLane }) {
  const lane = stateLane ?? step.lane;
  const version = lastAtMost(lane.steps, step.index);
  const choice = make('select', run.rows.filter(one => one.root)
    .map(one => new Option(one.name, one.row, false, one === lane)));
  Object.assign(choice, { id: 'node', ariaLabel: 'Node' });
  choice.onchange = () => { showState(run.rows[choice.value]); byId('node').focus(); };
  const head = make('h2', choice, ` after step ${run.numberOf(step)}`);
  if (version < 0) return [head, make('p', 'This node has taken no step on this page yet.')];
  const isDown = lane !== step.lane && run.marks.some(mark =>
    mark.kind === 'down' && affects(mark, lane) && mark.at <= step.time && step.time <= mark.until);
  const tree = make('div.tree');
  const search = Object.assign(make('input'), { id: 'field', type: 'search', value: view.field });
  search.placeholder = search.ariaLabel = 'Find a field or value';
  search.oninput = () => {
    const words = (view.field = search.value).toLowerCase().split(/\s+/).filter(word => word);
    fill(tree, words.length === 0
      ? [faint(lane.root.at(version)), branches(lane.root, version, lane.role, 0, true)]
      : paged(foundValues(lane.root, version, words), CHANGES_PAGE, ({ path, cell }) => make('div.change',
        faint(path), cell.name, ' ', writerLink(cell, version, make('b', valueText(cell.at(version)))))));
  };
  search.oninput();
  return [
    head, isDown && make('p.bad', 'The node is down. This was its last state.'), make('p', search),
    make('p.faint', `Its clock showed ${seconds(run.ownTime[lane.steps[version]])}. `,
      'Choose a value to go to the step that wrote it.'),
    tree,
  ];
}

const markCard = mark => make('div.card', button('button.link', () => {
  jumpTo(view.run.stepAt(mark.at));
  showAround(mark.at, Math.max(mark.until, mark.at + 1e6));
}, markText(mark)));

const faultsPanel = ({ run }) =>
  run.marks.length ? run.marks.map(markCard) : make('p', 'This run has no faults.');

function comparison(title, number) {
  const steps = view.runs.map(run => run.steps[number - run.stepsBefore]);
  const [a, b] = steps;
  const cards = view.runs.map((run, i) => make('div.card', make('b', `${'AB'[i]} `), faint(run.heading.title),
    make('div', steps[i]
      ? button('button.link', () => showRun(run, steps[i]),
        `${seconds(steps[i].time)} ${steps[i].lane.name} `,
        inputText(steps[i]), make('div', effectsText(steps[i])))
      : run.stepsAfter || number < run.stepsBefore ? 'is not on this page; see --html-from' : 'has ended')));
  const head = [make('h3', `${title}: step ${number + 1}`), cards];
  if (!a || !b || a.lane.name !== b.lane.name) return head;
  const [ofA, ofB] = steps.map(namedItems);
  const changes = [...new Set([...ofA.keys(), ...ofB.keys()])].flatMap(name => {
    const [x, y] = [ofA.get(name), ofB.get(name)];
    const [was, is] = [x, y].map(item => item?.left === null ? 'at once' : 'after the disk');
    return differences(x?.subject.root, x?.version, y?.subject.root, y?.version, [name])
      .concat(x && y && was !== is ? [{ path: [name, 'leaves'], was, is }] : []);
  }).concat(differences(a.lane.root, a.version, b.lane.root, b.version, ['state']));
  return [head, changes.length ? changeList(changes, 'A ', ' B ')
    : make('p.faint', 'No field differs as shown. The page shortens bytes, fractions and times.')];
}

/** Names the items of a step, so that those of two runs can be paired. */
function namedItems(step) {
  const effects = Map.groupBy(
    step.effects, item => item.subject.kind + (item.peer && ` to ${item.peer.name}`));
  return new Map([['input', step.input], ...[...effects].flatMap(([name, items]) =>
    items.map((item, i) => [i ? `${name} (${i + 1})` : name, item]))]);
}

const differencePanel = ({ difference: { step, state } }) => [
  make('h2', step < 0 ? 'The runs take the same steps' : `The first ${counted(step)} steps do the same`),
  state >= 0 && comparison('First different state', state),
  step >= 0 && comparison('First different step', step),
];

const PANELS =
  { Step: stepPanel, Why: whyPanel, State: statePanel, Faults: faultsPanel, Difference: differencePanel };

function showTab(name = view.tab) {
  if (name === 'Difference' && view.runs.length < 2) return;
  if (name !== view.tab) byId('panel').scrollTop = 0;
  view.tab = name;
  for (const tab of byId('tabs').children) tab.ariaPressed = tab.textContent === name;
  fill(byId('panel'), PANELS[name](view));
}

function showState(lane) {
  if (!lane?.root) return;
  view.stateLane = lane === view.step.lane ? null : lane;
  showTab('State');
}

/** Timers set each other back to the start of the node, so the picture ends at the first of them. */
function showChain() {
  const chain = view.chain.slice(0, CAUSES_DRAWN);
  spread(true);
  const first = chain.slice(1).find(step => !step.via) ?? chain.at(-1);
  const earlier = view.listed[Math.max(0, lastAtMost(view.listed, view.step.index) - CAUSES_DRAWN)];
  showAround(Math.min(first.time, view.run.time[earlier]), view.step.time);
}
