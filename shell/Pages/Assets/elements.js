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
  element.append(...children.flat().filter(child => child !== null && child !== undefined));
  return element;
}

const sumOf = numbers => numbers.reduce((sum, number) => sum + number, 0);

function numberText(value, decimals = 0) {
  if (value === null || value === undefined) return '–';
  return value.toLocaleString('en-US', { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

function figureText(value) {
  if (value === null || value === undefined) return '–';
  return numberText(value, value >= 100 || value === 0 ? 0 : value >= 10 ? 1 : 2);
}

const msText = value => value === null || value === undefined ? '–' : `${figureText(value)} ms`;

// It is 0% only without errors, and 100% only without successes.
function errorShareText({ errors, requests }) {
  if (!requests) return '–';
  return errors > 0 && errors * 1000 < requests ? '<0.1%' : `${Math.floor(errors * 1000 / requests) / 10}%`;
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

const timeText = iso => iso ? new Date(iso).toLocaleString('sv-SE') : '–';

// 'thresholdCrossed' as 'threshold crossed'.
const wordText = name => name.replace(/[A-Z]/g, letter => ` ${letter.toLowerCase()}`);

// Columns are names; one that begins with # holds numbers, one with ~ long text. A cell is a text or an element.
function table(caption, columns, rows) {
  const kinds = columns.map(name => name[0] === '#' ? 'number' : name[0] === '~' ? 'text' : null);
  const cell = (name, content, i) => el(name, { class: kinds[i] }, content);
  return el('div', {}, el('p', { class: 'faint' }, caption),
    el('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': caption }, el('table', {},
      el('thead', {}, el('tr', {}, columns.map((name, i) => cell('th', name.replace(/^[#~]/, ''), i)))),
      el('tbody', {}, rows.map(row => el('tr', {}, row.map((content, i) => cell('td', content, i))))))));
}

// Only a job that passed without errors is green: a job also completes if all its requests fail.
function badge(state, errors = 0) {
  if (state === 'passed' && errors > 0) return el('span', { class: 'badge warn' }, 'passed with errors');
  const kind = { passed: 'good', completed: 'faint', running: 'busy', failed: 'bad', thresholdCrossed: 'bad',
    inconclusive: 'bad' };
  return el('span', { class: `badge ${kind[state] ?? 'warn'}` }, wordText(state));
}
