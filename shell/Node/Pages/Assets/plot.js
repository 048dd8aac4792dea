// Lines, bars and areas over time, or lines over another axis. The pointer or the arrow keys choose a point, and
// a box shows its values.
class Plot {
  static #left = 40;
  static #bottom = 34;
  static #top = 22;
  static #right = 6;
  static #letterWidth = 6.5;
  static #lineHeight = 13;
  #legend = el('div', { class: 'legend' });
  #readout = el('div', { class: 'readout', hidden: true });
  #data = null;
  #axis = null;
  #at = null;

  // unit: of the upright axis. onOpen: gets the index of a point after a click or Enter.
  constructor(title, format, { unit = '', onOpen = null } = {}) {
    this.format = format;
    this.unit = unit;
    this.onOpen = onOpen;
    this.drawing = el('svg', {
      class: onOpen ? 'plot opens' : 'plot', tabindex: 0, role: 'slider', 'aria-label': title, 'aria-valuemin': 0,
      onpointermove: event => this.#choose(this.#indexAt(event)),
      onpointerleave: event => { if (event.pointerType !== 'touch') this.#choose(null); },
      onpointerdown: event => this.#choose(this.#indexAt(event)),
      onkeydown: event => this.#onKey(event),
      onclick: event => this.#open(this.#indexAt(event)),
      onblur: () => this.#choose(null),
    });
    this.element = el('figure', {}, el('figcaption', {}, title), this.#legend, this.drawing, this.#readout);
    new ResizeObserver(() => this.#draw()).observe(this.drawing);
  }

  // data: { series: [{ name, values, shape, colour }], hasDots }, and one of two axes.
  // A value is a number, null for a gap in the line, or undefined where the line just goes on.
  // The shape is 'line' (the default), 'dashes', 'bars' or 'area'. Bars and areas are stacked.
  // Time: { periods: [[from, to]], span, events: [{ at, text, place }] }, in seconds since the start, and `began`: the
  // start in milliseconds since 1970, if it is known.
  // Any other: { axis: { title, positions, text, ticks } }, with rising positions, text(i) for the chosen point, and
  // optional ticks: [{ at, text }], the most important first.
  show(data) {
    const series = data.series.map((line, i) => ({ colour: `c${i % 8}`, shape: i < 8 ? 'line' : 'dashes', ...line }));
    this.#data = { ...data, series };
    this.#legend.replaceChildren(...series.map(line => el('span', {}, swatch(line.colour, line.shape), line.name)));
    this.#draw();
  }

  get #count() { return Math.max(0, ...this.#data.series.map(line => line.values.length)); }

  #draw() {
    const width = this.drawing.clientWidth, height = this.drawing.clientHeight;
    if (!this.#data || width === 0) return;
    const series = this.#stacked();
    const scale = Plot.#ticks(Math.max(0, ...series.flatMap(line => line.tops).filter(Number.isFinite)), 4);
    const top = scale.at(-1) || 1, right = width - Plot.#right, base = height - Plot.#bottom - (this.#data.began ? Plot.#lineHeight : 0);
    const y = value => base - (base - Plot.#top) * value / top;
    this.#axis = this.#data.axis ?? this.#timeAxis(right - Plot.#left);
    const { positions, title, range: [first, last] = [positions[0], positions.at(-1)] } = this.#axis;
    const inset = this.#axis.range ? 0 : 8;
    const place = at =>
      Plot.#left + inset + (right - Plot.#left - 2 * inset) * (last > first ? (at - first) / (last - first) : 0.5);
    this.x = i => place(positions[i]);
    // Paper has another width, and the browser prints before the plot is drawn again.
    this.drawing.setAttribute('viewBox', `0 0 ${width} ${height}`);
    this.drawing.replaceChildren(
      el('text', { class: 'unit', x: 0, y: 11 }, this.unit),
      el('text', { class: 'unit', x: (this.#data.began ? right : Plot.#left + right) / 2, y: height - 4, 'text-anchor': 'middle' }, title),
      ...scale.flatMap(tick => [
        el('line', { class: 'grid', x1: Plot.#left, x2: right, y1: y(tick), y2: y(tick) }),
        el('text', { x: Plot.#left - 6, y: y(tick) + 4, 'text-anchor': 'end' }, Plot.#short(tick)),
      ]),
      ...this.#marks(place, width, base),
      ...series.flatMap(line => this.#shapes(line, place, y)),
      ...this.#events(place, width, base));
    this.cursor = el('line', { class: 'cursor', y1: Plot.#top, y2: base, visibility: 'hidden' });
    this.drawing.append(this.cursor);
    this.#choose(this.#at);
  }

  // Each series with the heights where it begins and ends. Lines come last, so that nothing covers them.
  #stacked() {
    const isStacked = line => ['bars', 'area'].includes(line.shape), { series } = this.#data;
    let tops = [];
    const stacks = series.filter(isStacked).map(line => {
      const bottoms = line.values.map((_, i) => tops[i] ?? 0);
      tops = line.values.map((value, i) => bottoms[i] + (value ?? 0));
      return { ...line, bottoms, tops };
    });
    return [...stacks, ...series.filter(line => !isStacked(line)).map(line => ({ ...line, tops: line.values }))];
  }

  #shapes(line, place, y) {
    const path = (shape, d) => el('path', { class: `${shape} ${line.colour}`, d });
    if (line.shape === 'bars') return [path('bars', this.#bars(line, place, y))];
    // An area of one point would have no width.
    if (line.shape === 'area') return [path('area', this.#count > 1 ? this.#area(line, y) : this.#bars(line, place, y))];
    return [path(line.shape, linePath(line.values, i => this.#point(line.values, i, y))),
      path('dots', dotsPath(line.values, i => this.#point(line.values, i, y), this.#data.hasDots))];
  }

  #area({ bottoms, tops }, y) {
    const edge = values => values.map((_, i) => this.#point(values, i, y));
    return `M${[...edge(tops), ...edge(bottoms).reverse()].join('L')}Z`;
  }

  // A single error among thousands of requests still gets a bar that can be seen.
  #bars({ values, bottoms, tops }, place, y) {
    return this.#data.periods.map(([from, to], i) => {
      if (!(values[i] > 0)) return '';
      const gap = Math.min(2, (place(to) - place(from)) / 8), top = Math.min(y(tops[i]), y(bottoms[i]) - 1.5);
      return `M${place(from) + gap} ${y(bottoms[i])}V${top}H${place(to) - gap}V${y(bottoms[i])}Z`;
    }).join('');
  }

  // Each event gets a line, and its words where there is room. The box of a chosen point names all of its period.
  #events(place, width, base) {
    let free = (this.unit.length + 1) * Plot.#letterWidth;
    return (this.#data.events ?? []).filter(({ at }) => at >= 0 && at <= this.#data.span).flatMap(({ at, text }) => {
      const x = place(at), size = text.length * Plot.#letterWidth, from = Math.max(free, x - size + 4);
      const line = el('line', { class: 'event', x1: x, x2: x, y1: Plot.#top - 7, y2: base });
      if (from > x + 20 || from + size > width) return [line];
      free = from + size + 2;
      return [line, el('text', { x: from + size, y: 11, 'text-anchor': 'end' }, text)];
    });
  }

  #eventsAt(index) {
    const [from, to] = this.#data.periods?.[index] ?? [];
    return (this.#data.events ?? []).filter(({ at }) => at >= from && at < to)
      .map(({ text, place }) => `${text}: ${visibleText(place)}`);
  }

  // The ticks of the level axis, without those that would touch an earlier one.
  #marks(place, width, base) {
    const { positions, ticks } = this.#axis, taken = [];
    const wanted = ticks ?? Plot.#ticks(positions.at(-1), 6)
      .filter(at => at >= positions[0] && at <= positions.at(-1)).map(at => ({ at, text: Plot.#short(at) }));
    return wanted.flatMap(({ at, text, below }) => {
      const half = text.length * Plot.#letterWidth / 2, x = Math.max(half, Math.min(place(at), width - half));
      if (taken.some(other => Math.abs(other.x - x) < other.half + half + 6)) return [];
      taken.push({ x, half });
      return [el('line', { class: 'grid', x1: place(at), x2: place(at), y1: base, y2: base + 4 }),
        el('text', { x, y: base + 16, 'text-anchor': 'middle' }, text),
        ...below ? [el('text', { x, y: base + 16 + Plot.#lineHeight, 'text-anchor': 'middle' }, below)] : []];
    });
  }

  #point(values, i, y) { return `${this.x(i).toFixed(1)} ${y(values[i]).toFixed(1)}`; }

  // A value stands in the middle of its period, so that plots with longer periods line up with the others.
  #timeAxis(width) {
    const { periods, span, began } = this.#data, ticks = [], ticksMax = Math.floor(width / (began ? 70 : 55));
    const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 86400, 604800];
    const step = steps.find(each => span / each <= ticksMax) ?? span;
    for (let at = 0; at <= span; at += step) ticks.push({ at, text: spanText(at) });
    const text = ([from, to]) => to - from > 1 ? `${spanText(from)} to ${spanText(to)}` : spanText(from);
    return { title: `time since the start (${span >= 3600 ? 'h:min:s' : 'min:s'})`, range: [0, span], ticks,
      positions: periods.map(([from, to]) => (from + to) / 2), text: i => text(periods[i]),
      ...began ? timeOfDayAxis(began, span, ticks, periods) : {} };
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
    this.#readout.hidden = !isChosen;
    const { series } = this.#data, valueOf = line => this.format(line.values[this.#at] ?? null);
    const times = isChosen && this.#axis.times?.(this.#at) || [];
    this.drawing.setAttribute('aria-valuemax', Math.max(0, this.#count - 1));
    this.drawing.setAttribute('aria-valuenow', this.#at ?? 0);
    this.drawing.setAttribute('aria-valuetext', !isChosen ? series.map(line => line.name).join(', ')
      : `${this.#axis.text(this.#at)}: ${series.map(line => `${line.name} ${valueOf(line)}`).join(', ')}`);
    if (!isChosen) return;
    const x = this.x(this.#at), width = this.drawing.clientWidth;
    for (const end of ['x1', 'x2']) this.cursor.setAttribute(end, x);
    this.#readout.replaceChildren(
      ...series.map(line => el('div', {}, swatch(line.colour, line.shape), `${line.name} `, el('b', {}, valueOf(line)))),
      ...this.#eventsAt(this.#at).map(text => el('div', {}, text)),
      el('div', { class: 'faint' }, `at ${this.#axis.text(this.#at)}`),
      ...times.map(text => el('div', { class: 'faint' }, text)));
    const size = this.#readout.offsetWidth;
    this.#readout.style.left = `${Math.max(0, x + 12 + size <= width ? x + 12 : x - 12 - size)}px`;
  }
}

// Adds the time of day to an axis. Logs are often in UTC, so a chosen point also has that.
function timeOfDayAxis(began, span, ticks, periods) {
  const timeAt = seconds => began + 1000 * seconds, utcText = time => new Date(time).toISOString().slice(0, 19).replace('T', ' ');
  const ends = [began, timeAt(span)], [day, lastDay] = ends.map(time => timeText(time).slice(0, 10));
  const tickText = time => day === lastDay || span < 3600 ? clockText(time) : timeText(time).slice(5, 16);
  const period = ([from, to], write) => write(timeAt(from)) + (to - from > 1 ? ` to ${write(timeAt(to)).slice(11)}` : '');
  return {
    title: `time of day (${day}, ${[...new Set(ends.map(zoneText))].join(' to ')}); time since the start`,
    ticks: ticks.map(({ at, text }) => ({ at, text: tickText(timeAt(at)), below: text })),
    times: i => [...new Set([`${period(periods[i], timeText)} ${zoneText(timeAt(periods[i][0]))}`, `${period(periods[i], utcText)} UTC`])],
  };
}

// pointOf(i): the place of a value, as 'x y'.
function linePath(values, pointOf) {
  let isJoined = false;
  return values.map((value, i) => {
    if (value === undefined) return '';
    const part = value === null ? '' : `${isJoined ? 'L' : 'M'}${pointOf(i)}`;
    isJoined = value !== null;
    return part;
  }).join('');
}

// A value between two gaps has no line, so it always gets a dot.
function dotsPath(values, pointOf, isEach = false) {
  const known = [...values.keys()].filter(i => values[i] !== undefined);
  const has = at => Number.isFinite(values[known[at]]);
  return known.filter((_, at) => has(at) && (isEach || !(has(at - 1) || has(at + 1))))
    .map(i => `M${pointOf(i)}h0`).join('');
}
