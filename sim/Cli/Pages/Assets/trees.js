// States and messages as trees that open on demand.

const CHANGES_PAGE = 40;

/** What the reader has opened or closed, by path. It stays so from step to step. */
const openPaths = new Map();

/** Shows the first elements of a list, and a button for the next ones. */
function paged(list, size, show) {
  const rest = list.slice(size);
  const more =
    button('button', () => more.replaceWith(...present(paged(rest, size, show))), `${rest.length} more`);
  return [list.slice(0, size).map(show), rest.length > 0 && more];
}

const valueText = value => value === '' ? '""' : value;

/** `levels` are open at first. In a state, each value links to the step that wrote it. */
function branches(cell, version, path, levels, isState = false) {
  const publicFirst = cell.childrenAt(version).sort((a, b) => (a.name[0] === '_') - (b.name[0] === '_'));
  return paged(publicFirst, 200, child => {
    const [value, count] = [valueText(child.at(version)), child.childrenAt(version).length];
    const isChanged = isState && child.owner === view.step.lane && child.changesIn(version);
    const name = make(isChanged ? 'span.changed' : count ? 'span' : 'span.faint', child.name);
    if (!count) return make('div', name, ' ', isState ? writerLink(child, version, value) : value);
    const own = `${path}/${child.name}`;
    const summary = make('summary', name, ' ', faint(value === '[]' ? `[${count}]` : value));
    const details = make('details', summary);
    const expand = () => details.children.length > 1
      || details.append(make('div', branches(child, version, own, levels - 1, isState)));
    summary.onclick = () => { openPaths.set(own, !details.open); expand(); };
    details.open = openPaths.get(own) ?? (levels > 0 || (isChanged && version > 0));
    if (details.open) expand();
    return details;
  });
}

function writerLink(cell, version, ...text) {
  const step = view.run.steps[cell.owner.steps[cell.writtenIn(version)]];
  return Object.assign(
    link(step, text), { title: `Go to step ${view.run.numberOf(step)}, which wrote this` });
}

const itemTree = ({ subject, version }) =>
  make('div.tree', branches(subject.root, version, subject.kind, [1, 1, 3, 0][subject.topic]));

function changeList(changes, before = '', after = ' → ') {
  const newLine = () => before && make('br');
  return paged(changes, CHANGES_PAGE, ({ path, was, is, cell, version }) => make('div.change',
    faint(path.slice(0, -1).map(name => `${name} › `)), make('b', path.at(-1)), ' ',
    newLine(), faint(before), valueText(was) ?? faint('none'),
    newLine(), faint(after), make('ins', valueText(is) ?? 'none'),
    cell?.childrenAt(version).length > 0
      && make('div.tree', make('details', make('summary.faint', 'fields'),
        make('div', branches(cell, version, path.join('/'), 1))))));
}

/** Every value of a state whose path or text has all the words. */
function foundValues(cell, version, words, path = '') {
  return cell.childrenAt(version).flatMap(child => {
    const own = path + child.name;
    if (child.childrenAt(version).length) return foundValues(child, version, words, `${own} › `);
    const text = `${own} ${child.at(version)}`.toLowerCase();
    return words.every(word => text.includes(word)) ? [{ path, cell: child }] : [];
  });
}
