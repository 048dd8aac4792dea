// A table with a row for each part of a job. A row opens to show its details.
// A part is { key, name, numbers } and may have: isGroup, isMember (of the group above), remark, checks (its own),
// allChecks (with those of its members), timeline, within (see TimeFrame.grid), and isApart (its requests are not
// load). One without numbers is a heading.
class PartsTable {
  // For printing: closed rows show their details too, without plots.
  showsAll = false;
  #chosen = new Map();
  #parts = [];
  #plots;
  #onChange;

  // what: the name of the first column. onChange: draws the table again.
  constructor(what, plots, onChange) {
    this.what = what;
    this.#plots = plots;
    this.#onChange = onChange;
  }

  // isOnlyOpen: whether a row begins open if it is the only one with load.
  of(parts, isOnlyOpen = false) {
    this.#parts = parts.filter(part => part.numbers);
    const first = this.#parts[0], isSingle = this.#parts.filter(part => !part.isApart).length === 1;
    if (first && isSingle && isOnlyOpen && !this.#chosen.has(first.key)) this.#chosen.set(first.key, true);
    const columns = this.#columns(), isAllOpen = this.#parts.every(part => this.#chosen.get(part.key));
    const all = el('button', { class: 'small', onclick: () => this.#toggle(this.#parts.map(part => part.key)) },
      isAllOpen ? 'close all' : 'open all');
    return el('div', { 'data-key': 'parts' }, scrolling(`Numbers by ${this.what}`, el('table', { class: 'parts' },
      el('thead', {}, el('tr', {}, el('th', {}, `${this.what} `, this.#parts.length > 1 ? all : null),
        columns.map(column => el('th', { class: column.kind }, column.name)))),
      el('tbody', {}, parts.map(part =>
        part.numbers ? this.#rows(part, columns, isSingle) : PartsTable.#heading(part, columns))))),
    columns.some(column => column.name === 'phases') ? phaseLegend() : null);
  }

  // A narrow screen leaves out the extra columns. An opened row has their numbers.
  #columns() {
    const parts = this.#parts, checksOf = part => part.allChecks ?? part.checks ?? [];
    const longest = Math.max(0, ...parts.filter(part => !part.isApart).map(part => sumOf(phaseAverages(part.numbers))));
    const hasPlots = this.#plots.frame && parts.some(part => part.timeline);
    const latency = (name, field, kind = 'number extra') => ({ name, kind, cell: part => judgedText(part.numbers[field]) });
    return present([
      { name: 'requests', kind: 'number', cell: part => countText(part.numbers, 'requests') },
      { name: 'errors', kind: 'number', cell: part => PartsTable.#errors(part.numbers) },
      parts.some(part => checksOf(part).length > 0)
        ? { name: 'checks', kind: 'number extra', cell: part => PartsTable.#checks(checksOf(part)) } : null,
      latency('p50 ms', 'p50Ms'), latency('p95 ms', 'p95Ms', 'number'), latency('p99 ms', 'p99Ms'),
      latency('longest ms', 'maxMs'),
      hasPlots ? { name: 'requests/s', kind: 'picture extra', cell: part => this.#spark(part, true) } : null,
      hasPlots ? { name: 'p95 over time', kind: 'picture', cell: part => this.#spark(part, false) } : null,
      longest > 0 ? { name: 'phases', kind: 'picture extra',
        cell: part => part.isApart ? null : phaseBar(phaseAverages(part.numbers), longest) } : null]);
  }

  // The plots of a single part are those of the job.
  #rows(part, columns, isSingle) {
    const { key, name, timeline } = part, isOpen = this.#chosen.get(key) === true;
    const kind = ['part', part.isGroup && 'group', part.isMember && 'member', isOpen && 'opened'].filter(Boolean).join(' ');
    const plots = isOpen && !isSingle && timeline && this.#plots.frame
      ? plotRow(this.#plots.ofPart(key, timeline, part.within, `: ${visibleText(name)}`)) : null;
    // A reader who drags over a number wants to copy it.
    const onclick = event => {
      const selection = getSelection();
      const isSelecting = !selection.isCollapsed && selection.containsNode(event.currentTarget, true);
      if (event.target.closest('button') || !isSelecting) this.#toggle([key]);
    };
    return [
      el('tr', { class: kind, 'data-key': key, onclick },
        el('th', { scope: 'row' }, el('button', { class: 'opener', 'aria-expanded': String(isOpen) }, visibleText(name)),
          part.remark ? el('small', {}, part.remark) : null),
        columns.map(column => el('td', { class: column.kind }, column.cell(part)))),
      !isOpen && !this.showsAll ? null : el('tr', { class: 'details', 'data-key': `details ${key}` },
        el('td', { colspan: columns.length + 1 }, el('div', {}, plots, partDetails(part))))];
  }

  static #heading({ key, name, remark }, columns) {
    return el('tr', { class: 'group heading', 'data-key': key },
      el('th', { scope: 'row' }, visibleText(name)), el('td', { colspan: columns.length }, remark));
  }

  #toggle(keys) {
    const isOpen = !keys.every(key => this.#chosen.get(key));
    for (const key of keys) this.#chosen.set(key, isOpen);
    this.#onChange();
  }

  #spark({ timeline, within }, isRate) {
    if (!timeline) return null;
    const grid = this.#plots.frame.grid([timeline], within);
    return isRate ? sparkline('requests/s', grid.time, grid.rates(timeline, 'requests'), 'c0', grid.rates(timeline, 'errors'))
      : sparkline('p95 in ms', grid.time, grid.latencies(timeline, 'p95Ms'), 'c3');
  }

  static #errors(numbers) {
    if (numbers.isUnknown || numbers.errors === 0) return el('span', { class: 'faint' }, countText(numbers, 'errors'));
    return el('span', { class: 'bad' }, numberText(numbers.errors),
      el('small', { class: 'extra' }, ` (${errorShareText(numbers)})`));
  }

  static #checks(checks) {
    const [passed, failed] = ['passed', 'failed'].map(field => sumOf(checks.map(check => check[field])));
    if (failed > 0) return el('span', { class: 'bad' }, `${numberText(failed)} failed`);
    return passed > 0 ? el('span', { class: 'good' }, '✓ passed') : null;
  }
}
