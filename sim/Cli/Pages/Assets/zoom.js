// Which time the diagram shows, and how the pointer changes that.

const sheets = { diagram: null, overview: null, step: null, frame: 0 };

function draw() {
  cancelAnimationFrame(sheets.frame);
  sheets.frame = requestAnimationFrame(() => {
    Object.assign(sheets, { overview: new Overview(), diagram: new Diagram() });
    if (sheets.step === view.step) return;
    sheets.step = view.step;
    const [space, y] = [byId('space'), sheets.diagram.y(view.step.lane)];
    space.scrollTop = clamp(space.scrollTop, y + AXIS - space.clientHeight, y - AXIS);
  });
}

function showTimes(from, until) {
  const { begin, end } = view.run;
  const span = clamp(until - from, SPAN_MIN, end - begin);
  view.from = clamp(from, begin, end - span);
  view.until = view.from + span;
  draw();
}

const pan = time => showTimes(view.from + time, view.until + time);
const centreOn = time => pan(time - (view.from + view.until) / 2);

function zoom(factor, around = clamp(view.step.time, view.from, view.until)) {
  factor = Math.max(factor, SPAN_MIN / (view.until - view.from));
  showTimes(around - (around - view.from) * factor, around + (view.until - around) * factor);
}

function showAround(from, until) {
  const room = Math.max(1000, (until - from) / 8);
  showTimes(from - room, until + room);
}

function onPointer(canvas, { drag, click, hover }) {
  let press = null;
  canvas.onpointerdown = event => {
    press = { first: event.offsetX, last: event.offsetX, isDrag: false };
    canvas.setPointerCapture(event.pointerId);
  };
  canvas.onpointermove = event => {
    if (!press) return sheets.diagram && hover?.(event);
    press.isDrag ||= Math.abs(event.offsetX - press.first) > 3;
    if (press.isDrag) drag(press, event.offsetX);
    press.last = event.offsetX;
  };
  canvas.onpointerup = event => press && !press.isDrag && click(event.offsetX, event.offsetY);
  canvas.onlostpointercapture = () => press = null;
  canvas.onpointerleave = () => byId('tip').hidden = true;
}

function showTip({ offsetX, offsetY, clientX, clientY }) {
  const [step, mark] =
    [sheets.diagram.stepNear(offsetX, offsetY), sheets.diagram.faultNear(offsetX, offsetY)];
  const tip = byId('tip');
  tip.hidden = !step && !mark;
  byId('diagram').style.cursor = tip.hidden ? 'grab' : 'pointer';
  fill(tip, step && [inputText(step), make('div', effectsText(step))], mark && markText(mark));
  Object.assign(tip.style, { left: `${clientX + 12}px`, top: `${clientY + 14}px` });
}

function listenToDiagram() {
  onPointer(byId('overview'), {
    drag: ({ first }, x) =>
      showTimes(sheets.overview.timeAt(Math.min(first, x)), sheets.overview.timeAt(Math.max(first, x))),
    click: x => centreOn(sheets.overview.timeAt(x)),
  });
  onPointer(byId('diagram'), {
    drag: ({ last }, x) => pan((last - x) / sheets.diagram.scale),
    click: (x, y) => x < GUTTER ? showState(sheets.diagram.laneAt(y)) : jumpTo(sheets.diagram.stepNear(x, y)),
    hover: showTip,
  });
  byId('diagram').addEventListener('wheel', event => {
    if (event.offsetX < GUTTER) return;
    event.preventDefault();
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) pan(event.deltaX / sheets.diagram.scale);
    else zoom(Math.exp(event.deltaY / 250), sheets.diagram.timeAt(event.offsetX));
  }, { passive: false });
  new ResizeObserver(draw).observe(byId('space'));
}
