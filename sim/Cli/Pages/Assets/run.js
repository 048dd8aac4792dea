// One run: its steps, what caused them, and which of them a filter lets through. Times are microseconds.
// An item is an input or an effect. A message is one item: an effect of one step and the input of others.

const TOPICS = ['Jobs', 'Nodes', 'Ledgers', 'Routine'];
const ROUTINE = 3;

class Run {
  constructor(data) {
    const owner = fields => ({ ...fields, run: this, steps: [] });
    const { heading, marks, stepsBefore, stepsAfter } = data;
    Object.assign(this, { heading, marks, stepsBefore, stepsAfter });
    this.lanes = data.lanes.map(owner);
    this.subjects = data.subjects.map(owner);
    this.cells = new CellTable(data, [...this.lanes, ...this.subjects]);
    this.time = summed(data.steps.time);
    this.ownTime = [];
    this.steps = [];
    this.#readSteps(data);
    for (const [step, effect, left] of data.held) this.steps[step].effects[effect].left = left;
    this.begin = stepsBefore ? this.time[0] ?? 0 : 0;
    this.end = Math.max(this.begin + 1000, stepsAfter ? this.time.at(-1) : data.end);
    const place = lane => ({ client: '0', gate: '1' })[lane.role] ?? `2${lane.datacenter}`;
    this.rows = this.lanes.toSorted((a, b) => place(a).localeCompare(place(b)));
    this.rows.forEach((lane, row) => Object.assign(lane, { row, group: place(lane) }));
  }

  #readSteps(data) {
    const clocks = data.steps.clockAhead.map(summed);
    const shapes = data.shapes.map(shape => {
      const [[lane, verdict, ...items], [, ...within]] = shape.split(' |').map(half => half.split(' '));
      const read = list => list.map(item => item.split(':')).map(([subject, peer, line]) =>
        ({ subject: this.subjects[subject], peer: peer && this.#laneOf(peer), line: data.lines[line] }));
      const [given, ...parts] = read(items);
      return { lane: this.lanes[lane], clock: clocks[lane], verdict, given, parts, inner: read(within) };
    });
    this.time.forEach((time, index) => {
      const { lane, clock, verdict, given, parts, inner } = shapes[data.steps.shape[index]];
      const itemOf = ({ subject, peer, line }) =>
        ({ subject, peer, line, version: subject.steps.push(index) - 1, results: [], left: null });
      const cause = this.steps[index - data.steps.cause[index]];
      const via = cause?.effects[data.steps.effect[index] - 1];
      const input = given.subject ? itemOf(given) : via;
      const from = given.subject ? given.peer : cause.lane;
      const version = lane.steps.push(index) - 1;
      const step =
        { index, time, lane, version, verdict, cause, via, input, from, effects: parts.map(itemOf) };
      step.inner = inner.map(itemOf);
      via?.results.push(step);
      this.steps.push(step);
      this.ownTime.push(time + clock[version]);
    });
  }

  /** A journal knows its peers only by name. They get a lane without steps. */
  #laneOf(name) {
    if (!this.lanes.some(lane => lane.name === name)) this.lanes.push({ name, datacenter: '~', steps: [] });
    return this.lanes.find(lane => lane.name === name);
  }

  numberOf(step) { return this.stepsBefore + step.index + 1; }

  stepAt(time) { return this.steps[Math.max(0, lastAtMost(this.time, time))]; }

  /** The step, its cause, the cause of that, and so on. */
  chainOf(step) {
    const chain = [];
    for (; step; step = step.cause) chain.push(step);
    return chain;
  }

  /** For each lane, the last step that can have influenced this one (Lamport's "happened before"). */
  pastOf(step) {
    const last = new Map([[step.lane, step.index]]);
    for (let i = step.index; i >= 0; i--) {
      const { lane, cause, via } = this.steps[i];
      if (!cause || !(i <= last.get(lane))) continue;
      last.set(cause.lane, Math.max(last.get(cause.lane) ?? 0, cause.index, via?.left ?? 0));
    }
    return last;
  }

  /** Indexes of the steps that have one of the topics, every word, and no word that begins with '-'. */
  filter(topics, text, past) {
    const tests = text.toLowerCase().split(/\s+/).filter(word => word && word !== '-').map(word => {
      const isExcluded = word.startsWith('-');
      const has = this.#testOf(isExcluded ? word.slice(1) : word);
      return step => has(step) !== isExcluded;
    });
    const isOn = item => topics[item.subject.topic];
    return this.steps.filter(step => (isOn(step.input) || step.effects.some(isOn))
      && (!past || step.index <= past.get(step.lane))
      && tests.every(test => test(step))).map(step => step.index);
  }

  #testOf(word) {
    const has = text => !!text?.toLowerCase().includes(word);
    const hits = new Map(this.subjects.map(subject => {
      const none = new Uint8Array(subject.steps.length);
      return [subject, has(subject.kind) ? none.fill(1) : subject.root.search(word, none)];
    }));
    const inItem = item => hits.get(item.subject)[item.version] === 1 || has(item.peer?.name)
      || has(item.line);
    return step => has(step.lane.name) || has(step.from?.name) || has(step.verdict)
      || inItem(step.input) || step.effects.some(inItem) || step.inner.some(inItem);
  }
}

const topicOf = step =>
  step.effects.reduce((topic, item) => Math.min(topic, item.subject.topic), step.input.subject.topic);
const affects = (mark, lane) => mark.nodes.includes(lane.name) || mark.nodes.includes(lane.datacenter);
