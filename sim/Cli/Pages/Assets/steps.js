// Steps in words, and their list. Only the rows that can be seen exist.

const ROW = 20;

const kindText = ({ subject }) => make(`span.topic${subject.topic}`, subject.kind);

const inputText = step => [
  kindText(step.input),
  step.verdict !== 'Accepted' && make(step.verdict === 'Threw' ? 'b.bad' : 'span.fault', ` ${step.verdict}`),
  step.from && faint(` from ${step.from.name}`),
];

function effectsText(step) {
  const kinds = Map.groupBy(step.effects, item => item.subject.kind);
  return [...kinds.values()].sort(([a], [b]) => a.subject.topic - b.subject.topic).map((items, i) =>
    [faint(i ? ', ' : '→ '), kindText(items[0]), items.length > 1 && faint(` ×${items.length}`)]);
}

const markText = mark => [
  make(`b.${mark.kind}`, mark.name),
  faint(` at ${seconds(mark.at, 3)}`, mark.until > mark.at && ` for ${lengthText(mark.until - mark.at)}`),
  make('div', mark.text),
];

function listSteps() {
  const [list, rows] = [byId('steps'), byId('rows')];
  const first = Math.floor(list.scrollTop / ROW);
  fill(rows, view.listed.slice(first, first + list.clientHeight / ROW + 2).map((index, i) => {
    const step = view.run.steps[index];
    const cells =
      [view.run.numberOf(step), seconds(step.time), step.lane.name, inputText(step), effectsText(step)];
    const row = button('div', () => jumpTo(step), cells.map(cell => make('span', cell)));
    row.style.top = `${(first + i) * ROW}px`;
    return Object.assign(row, { id: `row${index}`, role: 'option', ariaSelected: step === view.step });
  }));
}

/** The chosen step has a row even if the filter hides it. */
function scrollToStep() {
  const [list, { index }] = [byId('steps'), view.step];
  const before = lastAtMost(view.shown, index);
  view.listed = view.shown[before] === index ? view.shown : view.shown.toSpliced(before + 1, 0, index);
  byId('rows').style.height = `${view.listed.length * ROW}px`;
  const top = lastAtMost(view.listed, index) * ROW;
  if (top < list.scrollTop || top + ROW > list.scrollTop + list.clientHeight)
    list.scrollTop = top - ROW * Math.floor(list.clientHeight / ROW / 2);
  list.setAttribute('aria-activedescendant', `row${index}`);
  listSteps();
}
