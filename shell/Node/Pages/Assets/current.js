// The rate and the latency of a job's last seconds. The gate says which seconds they are, and what they lack.
class CurrentView {
  element = el('div', { id: 'current' });
  #current = null;
  #heardAt = 0;

  // current: of a status; it has none while no part of the job makes load.
  show(current) {
    this.#current = current;
    this.#heardAt = performance.now();
    this.tick();
  }

  // A silent job sends no events, so the page lets its numbers expire.
  tick() {
    const current = this.#current, passed = (performance.now() - this.#heardAt) / 1000;
    const isOld = current?.window && passed > current.validSeconds, last = isOld ? null : current?.window;
    const isPartial = current?.unreportedCount > 0;
    const from = last && Date.parse(last.from), to = last && from + 1000 * last.seconds;
    update(this.element,
      el('p', { class: 'label' }, last ? `Now: ${clockText(from)} to ${clockText(to)} ${zoneText(to)}` : 'Now'),
      el('dl', { class: 'figures' },
        last && isPartial ? figure('requests/s', `≥ ${figureText(last.rate)}`, 'warn') : figure('requests/s', figureText(last?.rate)),
        figure('errors', errorShareText(last ?? {}), last?.errors > 0 && 'bad'),
        ['p50', 'p95'].map(name => figure(name, msText(last?.latency?.[`${name}Ms`])))),
      isOld ? el('p', { class: 'warn' }, `No new numbers for ${durationText(Math.max(1, Math.floor(passed)))}.`)
        : isPartial ? el('p', { class: 'warn' }, unreportedText(current))
          : last ? null : el('p', { class: 'faint' }, current ? 'No whole interval is reported yet.' : 'No workflow makes load.'));
  }
}

function unreportedText({ unreported, unreportedCount }, most = unreported.length) {
  const shown = unreported.slice(0, most).map(({ text, since }) => sentence(since ? `${text} since ${clockText(since)}` : text));
  const more = unreportedCount - shown.length;
  return [...shown, ...more > 0 ? [`Numbers of ${counted(more, 'more part')} are missing.`] : []].join(' ');
}
