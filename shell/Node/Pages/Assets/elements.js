// Elements and figures that all pages use. Text from jobs is only ever added as text.
const svgNames = new Set(['svg', 'path', 'line', 'text', 'g', 'rect', 'title']);

function el(name, attributes = {}, ...children) {
  const element = svgNames.has(name)
    ? document.createElementNS('http://www.w3.org/2000/svg', name)
    : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith('on')) element.addEventListener(key.slice(2), value);
    else if (value !== null && value !== undefined && value !== false)
      element.setAttribute(key, value === true ? '' : value);
  }
  element.append(...present(children));
  return element;
}

const present = items => items.flat(Infinity).filter(item => item !== null && item !== undefined);
const sumOf = numbers => numbers.reduce((sum, number) => sum + number, 0);

function numberText(value, decimals = 0) {
  if (value === null || value === undefined) return '–';
  return value.toLocaleString('en-US', { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

function figureText(value) {
  if (value === null || value === undefined) return '–';
  const size = Math.abs(value);
  return numberText(value, size >= 100 || size === 0 ? 0 : size >= 10 ? 1 : 2);
}

const counted = (count, what) => `${numberText(count)} ${what}${count === 1 ? '' : 's'}`;
const msText = value => value === null || value === undefined ? '–' : `${figureText(value)} ms`;

// A figure that a threshold may judge. 199.6 must not read as 200, because that may be the limit.
function judgedText(value) {
  const text = figureText(value), shown = Number(text.replaceAll(',', ''));
  const isRound = shown % (shown >= 100 ? 10 : shown >= 10 ? 5 : 0.5) === 0;
  return isRound && shown !== value ? unroundedText(value, 1) : text;
}

// With more decimals until the last one is not a 0 that rounding has made.
function unroundedText(value, decimals) {
  while (decimals < 6 && value.toFixed(decimals).endsWith('0')) decimals++;
  return value.toLocaleString('en-US', { maximumFractionDigits: decimals });
}

const judgedMsText = value => value === null || value === undefined ? '–' : `${judgedText(value)} ms`;

// Rounded up to three digits, and to more where that would make a round number. ErrorPercent in core has the rule.
function percentText(percent) {
  if (percent === null || percent === undefined) return '–';
  for (let decimals = percent > 0 ? Math.min(6, Math.max(1, 2 - Math.floor(Math.log10(percent)))) : 0; ; decimals++) {
    // Without toPrecision, 1.1 * 100 would be rounded up to 111.
    const exact = +(percent * 10 ** decimals).toPrecision(14), digits = Math.ceil(exact), shown = digits / 10 ** decimals;
    if (digits === exact || digits % 5 !== 0 || decimals === 6) return shown === 100 && percent < 100 ? '>99.9%' : `${shown}%`;
  }
}

function errorShareText({ errors, requests }) {
  if (!requests) return '–';
  return errors > 0 && errors * 1000 < requests ? '<0.1%' : percentText(100 * errors / requests);
}

function bytesText(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  for (; bytes >= 1024 && unit < units.length - 1; unit++) bytes /= 1024;
  return `${numberText(bytes, unit === 0 || bytes >= 100 ? 0 : 1)} ${units[unit]}`;
}

function spanText(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  const two = number => String(number).padStart(2, '0');
  const [hours, minutes] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60];
  return hours > 0 ? `${hours}:${two(minutes)}:${two(whole % 60)}` : `${minutes}:${two(whole % 60)}`;
}

// 90 as '1 min 30 s'.
function durationText(seconds) {
  if (seconds < 59.5) return `${+seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
  const whole = Math.round(seconds);
  return [[Math.floor(whole / 3600), 'h'], [Math.floor(whole / 60) % 60, 'min'], [whole % 60, 's']]
    .filter(([count]) => count > 0).map(part => part.join(' ')).join(' ');
}

const timeText = iso => iso ? new Date(iso).toLocaleString('sv-SE') : '–';

// The reader's time zone at a time, such as 'UTC+5:30'.
function zoneText(time = Date.now()) {
  const ahead = -new Date(time).getTimezoneOffset(), minutes = Math.abs(ahead) % 60;
  if (ahead === 0) return 'UTC';
  return `UTC${ahead > 0 ? '+' : '-'}${Math.floor(Math.abs(ahead) / 60)}${minutes ? `:${String(minutes).padStart(2, '0')}` : ''}`;
}

const zonedTimeText = time => `${timeText(time)} ${zoneText(time)}`;
const clockText = time => timeText(time).slice(11);

// 'thresholdCrossed' as 'threshold crossed'.
const wordText = name => name.replace(/[A-Z]/g, letter => ` ${letter.toLowerCase()}`);

// JSON keeps the name that programs rely on.
const unitText = unit => unit === 'runs/s' ? 'iterations/s' : unit;

// Writes out control characters, and those that turn the direction of text.
function visibleText(text) {
  const short = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
  return text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, character =>
    short[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

// A narrow screen scrolls a table, never the page.
const scrolling = (label, content) =>
  el('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label }, content);

// Columns are names; one that begins with # holds numbers, one with ~ long text. A cell is a text or an element.
// keys: one for each row, so that update() keeps a row when others come and go.
function bareTable(label, columns, rows, keys = []) {
  const kinds = columns.map(name => name[0] === '#' ? 'number' : name[0] === '~' ? 'text' : null);
  const cell = (name, content, i) => el(name, { class: kinds[i] }, content);
  return scrolling(label, el('table', {},
    el('thead', {}, el('tr', {}, columns.map((name, i) => cell('th', name.replace(/^[#~]/, ''), i)))),
    el('tbody', {}, rows.map((row, at) => el('tr', { 'data-key': keys[at] }, row.map((content, i) => cell('td', content, i)))))));
}

const table = (caption, columns, rows, keys) =>
  el('div', {}, el('p', { class: 'faint' }, caption), bareTable(caption, columns, rows, keys));

const percentileColours = { p50: 'c2', p95: 'c3', p99: 'c1' };

// The colour is a class of the style sheet.
const swatch = (colour, shape = 'area') => el('span', { class: `swatch ${shape} ${colour}` });

// The gate has the words for how an ended job went.
const verdictText = job => job.conclusionWords ?? wordText(job.state);

// Only a job that passed without errors is green: a job also completes if all its requests fail.
function badge(job) {
  const kinds = { passed: job.errors > 0 ? 'warn' : 'good', completed: 'faint', running: 'busy', failed: 'bad',
    thresholdCrossed: 'bad', inconclusive: 'bad' };
  return el('span', { class: `badge ${kinds[job.conclusion ?? job.state] ?? 'warn'}` }, verdictText(job));
}
