// The space-time diagram, and the overview above it.

const GUTTER = 128;
const MARGIN = 16;
const AXIS = 26;
const FAULT_ROW = 15;
const FAULT_ROWS_MAX = 4;
const SPAN_MIN = 20;
const LABELLED_MAX = 400;
const ARROWS_MAX = 4000;

function interpolated(known, results, value) {
  const i = clamp(lastAtMost(known, value), 0, known.length - 2);
  return results[i] + (results[i + 1] - results[i]) * (value - known[i]) / (known[i + 1] - known[i]);
}

/** A canvas with a time axis. */
class Sheet {
  constructor(canvas, height, from, until) {
    const style = getComputedStyle(canvas);
    const colours = {};
    canvas.style.height = `${height}px`;
    Object.assign(this, { height, from, until, width: canvas.clientWidth, labels: [] });
    this.colour = name => colours[name] ??= style.getPropertyValue(`--${name}`);
    [canvas.width, canvas.height] = [this.width * devicePixelRatio, height * devicePixelRatio];
    this.pen = canvas.getContext('2d');
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    Object.assign(this.pen, { font: '11px system-ui, sans-serif', textBaseline: 'middle' });
    this.scale = (this.width - GUTTER - 2 * MARGIN) / (until - from);
    [this.times, this.places] = [[from, until], [GUTTER + MARGIN, this.width - MARGIN]];
  }

  x(time) { return interpolated(this.times, this.places, time); }

  timeAt(x) { return interpolated(this.places, this.times, x); }

  ink(name, alpha = 1, width = 1) {
    if (name !== this.inked) this.pen.fillStyle = this.pen.strokeStyle = this.colour(this.inked = name);
    this.pen.globalAlpha = alpha;
    this.pen.lineWidth = width;
    return this;
  }

  box(x, y, width, height) { this.pen.fillRect(x, y, width, height); }

  band(from, until, y, height) {
    const [left, right] = [from, until].map(time => clamp(this.x(time), -9, this.width + 9));
    this.box(left, y, Math.max(2, right - left), height);
  }

  line(...points) {
    this.pen.beginPath();
    for (let i = 0; i < points.length; i += 2) this.pen.lineTo(points[i], points[i + 1]);
    this.pen.stroke();
  }

  arrow(x1, y1, x2, y2) {
    const angle = Math.atan2(y2 - y1, x2 - x1);
    const back = (far, turn) => [x2 - far * Math.cos(angle + turn), y2 - far * Math.sin(angle + turn)];
    this.line(x1, y1, x2, y2);
    this.line(...back(10, .3), ...back(4, 0), ...back(10, -.3));
  }

  dot(x, y, radius) {
    this.pen.beginPath();
    this.pen.arc(x, y, radius, 0, 7);
    this.pen.fill();
  }

  /** Writes a text unless it would cover another. */
  label(text, x, y, colour) {
    const width = this.pen.measureText(text).width + 6;
    if (x < GUTTER || x > this.width) return;
    x = Math.min(x, this.width - width);
    if (this.labels.some(old => Math.abs(old.y - y) < 12 && x < old.x + old.width && old.x < x + width))
      return;
    this.labels.push({ x, y, width });
    this.ink('back', .8).box(x + 1, y - 6, width - 2, 12);
    this.ink(colour).pen.fillText(text, x + 3, y);
  }
}

const MARK_COLOURS = { fault: 'fault', down: 'bad', failure: 'bad', heal: 'good', difference: 'topic1' };

class Diagram extends Sheet {
  constructor() {
    const { run } = view;
    const faults = run.marks.filter(mark => mark.kind === 'fault');
    const top = AXIS + FAULT_ROW * (1 + Math.min(faults.length, FAULT_ROWS_MAX));
    const laneHeight = clamp((byId('space').clientHeight - top - 1) / run.rows.length, 16, 110);
    super(byId('diagram'), Math.floor(top + laneHeight * run.rows.length), view.from, view.until);
    Object.assign(this, { run, top, laneHeight, faultBoxes: [] });
    this.visible = view.shown.slice(
      lastAtMost(view.shown, lastAtMost(run.time, view.from - 1)) + 1,
      lastAtMost(view.shown, lastAtMost(run.time, view.until)) + 1).map(index => run.steps[index]);
    if (view.isSpread) this.#spread();
    this.#lanes();
    this.pen.beginPath();
    this.pen.rect(GUTTER, 0, this.width, this.height);
    this.pen.clip();
    this.#axis();
    this.#marks();
    this.#messages();
    this.#steps();
    this.#chain();
    // In narrow lanes, a name covers the steps of the lane above.
    if (this.visible.length <= (laneHeight < 22 ? 40 : LABELLED_MAX))
      this.visible.forEach(step => this.#name(step));
  }

  y(lane) { return Math.round(this.top + (lane.row + .6) * this.laneHeight) + .5; }

  laneAt(y) { return this.run.rows[Math.floor((y - this.top) / this.laneHeight)]; }

  stepNear(x, y) {
    const lane = this.laneAt(y);
    const far = step => step ? Math.abs(this.x(step.time) - x) : 12;
    return [...this.visible, ...view.chain]
      .reduce((best, step) => step.lane === lane && far(step) < far(best) ? step : best, null);
  }

  faultNear(x, y) {
    return this.faultBoxes.findLast(
      box => x >= box.left - 3 && x <= box.right && Math.abs(y - box.y) < 8)?.mark;
  }

  /** Messages take microseconds and waits take seconds. This bends the axis so that both can be read. */
  #spread() {
    const rooms = new Map(this.visible.map(step => [step.time, 1]));
    const wide = Math.max(1, rooms.size / 8);
    for (const { time } of view.chain) if (time > this.from && time < this.until) rooms.set(time, wide);
    rooms.set(this.from, 0).set(this.until, wide);
    this.times = [...rooms.keys()].sort((a, b) => a - b);
    const [sums, [left, right]] = [summed(this.times.map(time => rooms.get(time))), this.places];
    this.places = sums.map(sum => left + (right - left) * sum / sums.at(-1));
  }

  #lanes() {
    if (this.top > AXIS + FAULT_ROW) this.ink('faint').pen.fillText('faults', 14, AXIS + FAULT_ROW + 5);
    const groups = [...new Set(this.run.rows.map(lane => lane.group))];
    for (const lane of this.run.rows) {
      const [y, top] = [this.y(lane), Math.floor(this.top + lane.row * this.laneHeight)];
      if (groups.indexOf(lane.group) % 2 === 0) this.ink('soft').box(0, top, this.width, this.laneHeight + 1);
      this.ink('line').line(GUTTER, y, this.width, y);
      if (view.past.has(lane)) {
        const right = clamp(this.x(this.run.time[view.past.get(lane)]), GUTTER, this.width);
        this.ink('topic0', .16).box(GUTTER, y - 3.5, right - GUTTER, 7);
      }
      this.ink(lane === view.step.lane ? 'text' : 'faint').pen.fillText(lane.name, 14, y, GUTTER - 18);
    }
  }

  #axis() {
    const power = 10 ** Math.max(0, Math.floor(Math.log10(90 / this.scale)));
    const gap = power * [1, 2, 5, 10].find(times => times * power * this.scale >= 90);
    for (let time = Math.ceil(this.from / gap) * gap; time <= this.until; time += gap) {
      const x = Math.round(this.x(time)) + .5;
      this.ink('line', .7).line(x, 8, x, this.height);
      this.label(seconds(time, clamp(6 - Math.floor(Math.log10(gap)), 0, 6)), x, 14, 'faint');
    }
  }

  #marks() {
    const rowEnds = Array(FAULT_ROWS_MAX).fill(-Infinity);
    for (const mark of this.run.marks.filter(one => one.until >= this.from && one.at <= this.until)) {
      const [colour, left] = [MARK_COLOURS[mark.kind], Math.max(GUTTER, this.x(mark.at))];
      for (const lane of this.run.rows.filter(one => affects(mark, one))) {
        if (mark.kind === 'down') this.ink(colour, .3).band(mark.at, mark.until, this.y(lane) - 5.5, 11);
        else if (mark.at === mark.until) this.ink(colour).band(mark.at, mark.at, this.y(lane) - 7, 14);
        else this.ink(colour, .3).band(mark.at, mark.until, this.y(lane) + 4.5, 2);
      }
      if (mark.kind === 'down') continue;
      if (mark.kind !== 'fault') {
        this.ink(colour, 1, 1.5).line(left, AXIS, left, this.height);
        this.label(mark.name, left, AXIS + 4, colour);
        continue;
      }
      const row = rowEnds.indexOf(rowEnds.find(end => end + 150 < left) ?? Math.min(...rowEnds));
      const [y, right] = [AXIS + FAULT_ROW * (row + 1) + 5, this.x(mark.until) + 3];
      this.ink(colour, .16).band(mark.at, mark.until, y - 7, 13);
      this.ink(colour).band(mark.at, mark.at, y - 7, 13);
      rowEnds[row] = Math.max(rowEnds[row], right);
      this.faultBoxes.push({ mark, left, right, y });
    }
    this.faultBoxes.forEach(({ mark, left, y }, i) => {
      const room = (this.faultBoxes.find((box, j) => j > i && box.y === y)?.left ?? this.width) - left - 6;
      const text = [`${mark.name} ${mark.nodes.join(' ')}`, mark.name]
        .find(one => this.pen.measureText(one).width < room);
      if (text) this.ink('fault').pen.fillText(text, left + 5, y);
    });
  }

  #leftAt(step, item) { return this.run.time[item?.left] ?? step.time; }

  #messages() {
    const arrows = [];
    for (const index of view.shown) {
      const step = this.run.steps[index];
      if (step.time < this.from || !step.from || !view.topics[step.input.subject.topic]) continue;
      const left = step.cause ? this.#leftAt(step.cause, step.via) : step.time;
      if (left <= this.until) arrows.push([step.input, left, step.from, step.time, step.lane]);
    }
    for (const step of this.visible) {
      for (const item of step.effects) {
        if (!item.peer || item.results.length || !view.topics[item.subject.topic]) continue;
        if (!item.peer.root) arrows.push([item, step.time, step.lane, step.time, item.peer]);
        else if (this.visible.length <= LABELLED_MAX) this.#unreceived(step, item);
      }
    }
    // More arrows than this cannot be told apart, so a sample gives the same picture.
    const every = Math.ceil(arrows.length / ARROWS_MAX);
    for (let i = 0; i < arrows.length; i += every) {
      const [item, left, from, arrived, to] = arrows[i];
      this.ink(`topic${item.subject.topic}`, clamp(6 / Math.sqrt(arrows.length), .12, .7));
      this[arrows.length > LABELLED_MAX ? 'line' : 'arrow'](
        this.x(left), this.y(from), this.x(arrived), this.y(to));
    }
  }

  #unreceived(step, item) {
    const x = this.x(this.#leftAt(step, item)) + 8;
    const y = this.y(step.lane) + Math.sign(item.peer.row - step.lane.row) * 11;
    this.ink('bad', .7).line(x - 8, this.y(step.lane), x, y);
    this.line(x - 3, y - 3, x + 3, y + 3);
    this.line(x - 3, y + 3, x + 3, y - 3);
  }

  #steps() {
    const drawn = new Set();
    for (const step of this.visible) {
      const [x, y, topic] = [this.x(step.time), this.y(step.lane), topicOf(step)];
      const spot = (Math.round(x) * this.run.rows.length + step.lane.row) * TOPICS.length + topic;
      if (drawn.has(spot)) continue;
      drawn.add(spot);
      this.ink(`topic${topic}`);
      if (this.visible.length > ARROWS_MAX) this.box(x - .5, y - 2.5, 1, 5);
      else this.dot(x, y, this.visible.length > LABELLED_MAX ? 2 : 3);
    }
  }

  #chain() {
    const chain = view.chain.filter(step => step.time >= this.from);
    this.ink('text', 1, 1.6);
    for (const { time, lane, cause, via, from } of chain) {
      this.dot(this.x(time), this.y(lane), 3.5);
      if (!cause) continue;
      const [x, y] = [this.x(from ? this.#leftAt(cause, via) : time), this.y(cause.lane)];
      this.line(Math.max(0, this.x(cause.time)), y, clamp(x, 0, this.width), y);
      if (from) this.arrow(x, y, this.x(time), this.y(lane));
    }
    this.ink('text', .22).dot(this.x(view.step.time), this.y(view.step.lane), 10);
    for (const step of chain.slice(0, CHAIN_PAGE)) this.#name(step, 'text');
  }

  #name(step, colour = `topic${topicOf(step)}`) {
    this.label(step.input.subject.kind, this.x(step.time) + 2, this.y(step.lane) - 11, colour);
  }
}

class Overview extends Sheet {
  constructor() {
    const { run } = view;
    super(byId('overview'), 44, run.begin, run.end);
    this.ink('soft').box(0, 0, this.width, this.height);
    this.ink('faint').pen.fillText(lengthText(run.end - run.begin), 14, 22);
    const counts = new Uint32Array(this.width >> 1);
    for (const index of view.shown) counts[this.x(run.time[index]) >> 1]++;
    const most = Math.max(1, ...counts);
    this.ink('faint', .6);
    counts.forEach((count, i) => this.box(2 * i, 44, 2, -30 * Math.sqrt(count / most)));
    for (const { kind, at, until } of run.marks.filter(mark => mark.until >= run.begin)) {
      const [y, height] = { fault: [2, 4], down: [7, 4] }[kind] ?? [0, 44];
      this.ink(MARK_COLOURS[kind], .7).band(Math.max(at, run.begin), until, y, height);
    }
    this.ink('topic0', .12).band(view.from, view.until, 0, 44);
    for (const edge of [view.from, view.until]) this.ink('topic0').band(edge, edge, 0, 44);
    this.ink('text').dot(this.x(view.step.time), 40, 3);
  }
}
