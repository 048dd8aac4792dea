// Lines over time, or over another axis. The pointer or the arrow keys choose a point, and the legend shows its
// values.
class Plot {
  static #left = 48;
  static #bottom = 36;
  static #top = 24;
  static #right = 8;
  static #letterWidth = 6.5;
  #legend = el('div', { class: 'legend' });
  #data = null;
  #axis = null;
  #at = null;

  // unit: of the upright axis. onOpen: gets the index of a point after a click or Enter.
  constructor(title, format, { unit = '', onOpen = null } = {}) {
    this.title = title;
    this.format = format;
    this.unit = unit;
    this.onOpen = onOpen;
    this.drawing = el('svg', {
      class: onOpen ? 'plot opens' : 'plot', tabindex: 0, role: 'slider', 'aria-label': title, 'aria-valuemin': 0,
      onpointermove: event => this.#choose(this.#indexAt(event)),
      onpointerleave: () => this.#choose(null),
      onkeydown: event => this.#onKey(event),
      onclick: event => this.#open(this.#indexAt(event)),
      onblur: () => this.#choose(null),
    });
    this.element = el('figure', {}, el('figcaption', {}, title), this.#legend, this.drawing);
    new ResizeObserver(() => this.#draw()).observe(this.drawing);
  }

  // data: { seconds, series: [{ name, values }], hasDots }. A value is a number, null for a gap in the line, or
  // undefined where the line just goes on. Without seconds it needs axis: { title, positions, text, ticks }, with
  // rising positions, text(i) for the legend, and optional ticks: [{ at, text }], the most important first.
  show(data) {
    this.#data = data;
    this.#draw();
  }

  get #count() { return Math.max(0, ...this.#data.series.map(line => line.values.length)); }

  #draw() {
    const width = this.drawing.clientWidth, height = this.drawing.clientHeight;
    if (!this.#data || width === 0) return;
    const all = this.#data.series.flatMap(line => line.values).filter(Number.isFinite);
    const scale = Plot.#ticks(Math.max(0, ...all), 4);
    const top = scale.at(-1) || 1, right = width - Plot.#right, base = height - Plot.#bottom;
    const y = value => base - (base - Plot.#top) * value / top;
    this.#axis = this.#data.axis ?? this.#timeAxis(Math.floor((right - Plot.#left) / 70));
    const { positions, title } = this.#axis, first = positions[0], span = positions.at(-1) - first;
    const place = at => Plot.#left + 8 + (right - Plot.#left - 16) * (span > 0 ? (at - first) / span : 0.5);
    this.x = i => place(positions[i]);
    this.drawing.replaceChildren(
      el('text', { class: 'unit', x: 0, y: 11 }, this.unit),
      el('text', { class: 'unit', x: (Plot.#left + right) / 2, y: height - 4, 'text-anchor': 'middle' }, title),
      ...scale.flatMap(tick => [
        el('line', { class: 'grid', x1: Plot.#left, x2: right, y1: y(tick), y2: y(tick) }),
        el('text', { x: Plot.#left - 6, y: y(tick) + 4, 'text-anchor': 'end' }, Plot.#short(tick)),
      ]),
      ...this.#marks(place, width, base),
      ...this.#data.series.flatMap((line, i) => [
        el('path', { class: Plot.style(i), d: this.#path(line.values, y) }),
        el('path', { class: `dots s${i % 8}`, d: this.#dots(line.values, y) })]));
    this.cursor = el('line', { class: 'cursor', y1: Plot.#top, y2: base, visibility: 'hidden' });
    this.drawing.append(this.cursor);
    this.#choose(this.#at);
  }

  static style = i => `s${i % 8}${i >= 8 ? ' dash' : ''}`;

  // The ticks of the level axis, without those that would touch an earlier one.
  #marks(place, width, base) {
    const { positions, ticks } = this.#axis, taken = [];
    const wanted = ticks ?? Plot.#ticks(positions.at(-1), 6)
      .filter(at => at >= positions[0] && at <= positions.at(-1)).map(at => ({ at, text: Plot.#short(at) }));
    return wanted.flatMap(({ at, text }) => {
      const half = text.length * Plot.#letterWidth / 2, x = Math.max(half, Math.min(place(at), width - half));
      if (taken.some(other => Math.abs(other.x - x) < other.half + half + 6)) return [];
      taken.push({ x, half });
      return [el('line', { class: 'grid', x1: place(at), x2: place(at), y1: base, y2: base + 4 }),
        el('text', { x, y: base + 16, 'text-anchor': 'middle' }, text)];
    });
  }

  #point(values, i, y) { return `${this.x(i).toFixed(1)} ${y(values[i]).toFixed(1)}`; }

  #path(values, y) {
    let isJoined = false;
    return values.map((value, i) => {
      if (value === undefined) return '';
      const part = value === null ? '' : `${isJoined ? 'L' : 'M'}${this.#point(values, i, y)}`;
      isJoined = value !== null;
      return part;
    }).join('');
  }

  // A value between two gaps has no line, so it always gets a dot.
  #dots(values, y) {
    const known = [...values.keys()].filter(i => values[i] !== undefined);
    const has = at => Number.isFinite(values[known[at]]);
    return known.filter((_, at) => has(at) && (this.#data.hasDots || !(has(at - 1) || has(at + 1))))
      .map(i => `M${this.#point(values, i, y)}h0`).join('');
  }

  #timeAxis(ticksMax) {
    const { seconds } = this.#data, span = this.#count * seconds;
    const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 86400, 604800];
    const step = steps.find(each => each >= seconds && span / each <= ticksMax) ?? span;
    const positions = [...Array(this.#count).keys()].map(i => i * seconds);
    const ticks = [];
    for (let at = 0; at <= positions.at(-1); at += step) ticks.push({ at, text: spanText(at) });
    return { title: `time since the start (${span > 3600 ? 'h:min:s' : 'min:s'})`, positions, ticks,
      text: i => spanText(positions[i]) };
  }

  static #ticks(most, count) {
    if (most <= 0) return [0];
    const rough = most / count, power = 10 ** Math.floor(Math.log10(rough));
    const step = [1, 2, 2.5, 5, 10].map(factor => factor * power).find(size => size >= rough);
    return [...Array(Math.ceil(most / step) + 1).keys()].map(i => i * step);
  }

  static #short(value) {
    if (value >= 1e6) return `${+(value / 1e6).toPrecision(3)}M`;
    if (value >= 1e4) return `${+(value / 1e3).toPrecision(3)}k`;
    return String(+value.toPrecision(3));
  }

  #indexAt(event) {
    if (!this.#axis || this.#count === 0) return null;
    const x = event.clientX - this.drawing.getBoundingClientRect().left;
    const distances = this.#axis.positions.map((_, i) => Math.abs(this.x(i) - x));
    return distances.indexOf(Math.min(...distances));
  }

  #open(at) { if (at !== null) this.onOpen?.(at); }

  #onKey(event) {
    if (event.key === 'Enter') return this.#open(this.#at);
    const last = this.#count - 1, at = this.#at ?? last;
    const next = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    this.#choose(next);
  }

  #choose(at) {
    if (!this.#data || !this.cursor) return;
    this.#at = at === null || this.#count === 0 ? null : Math.min(Math.max(at, 0), this.#count - 1);
    const isChosen = this.#at !== null;
    this.cursor.setAttribute('visibility', isChosen ? 'visible' : 'hidden');
    if (isChosen) for (const end of ['x1', 'x2']) this.cursor.setAttribute(end, this.x(this.#at));
    const valueOf = line => isChosen ? ` ${this.format(line.values[this.#at] ?? null)}` : '';
    const texts = this.#data.series.map(line => `${line.name}${valueOf(line)}`);
    this.#legend.replaceChildren(
      ...texts.map((text, i) => el('span', {},
        el('svg', { viewBox: '0 0 12 8' }, el('path', { class: Plot.style(i), d: 'M0 4h12', 'stroke-width': 3 })),
        ` ${text}`)),
      isChosen ? el('span', { class: 'faint' }, `at ${this.#axis.text(this.#at)}`) : '');
    this.drawing.setAttribute('aria-valuemax', Math.max(0, this.#count - 1));
    this.drawing.setAttribute('aria-valuenow', this.#at ?? 0);
    this.drawing.setAttribute('aria-valuetext',
      isChosen ? `${this.#axis.text(this.#at)}: ${texts.join(', ')}` : texts.join(', '));
  }
}
