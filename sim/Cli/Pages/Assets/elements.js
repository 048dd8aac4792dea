// Small parts that all views use. Text of a run only ever becomes a text node.

const byId = id => document.getElementById(id);
const present = children => children.flat(Infinity).filter(child => child || child === 0);
const fill = (parent, ...children) => parent.replaceChildren(...present(children));

/** An element such as 'span.faint'. */
function make(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = document.createElement(tag);
  element.className = classes.join(' ');
  fill(element, children);
  return element;
}

const faint = (...children) => make('span.faint', children);
const button = (selector, onclick, ...children) => Object.assign(make(selector, children), { onclick });
const link = (step, ...children) => button('button.link', () => jumpTo(step), children);
const clamp = (value, min, max) => Math.max(min, Math.min(max, value));
const counted = number => number.toLocaleString('en');
const seconds = (time, digits = 6) => `${(time / 1e6).toFixed(digits)}s`;

function lengthText(time) {
  if (time < 1e3) return `${time} µs`;
  return time < 1e6 ? `${+(time / 1e3).toFixed(1)} ms` : `${+(time / 1e6).toFixed(2)} s`;
}

/** Index of the last element that is at most `value`; -1 if there is none. */
function lastAtMost(sorted, value) {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] <= value) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

function summed(differences) {
  let sum = 0;
  return differences.map(difference => sum += difference);
}
