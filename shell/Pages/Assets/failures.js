// Samples of failed requests. The target chooses their texts, so they are only ever added as text.
class FailuresView {
  element = el('section');
  #drawn = new Map();

  // A running job brings the same samples again and again. They keep their elements, so that what the reader
  // has opened or selected stays.
  show(failures = []) {
    const kinds = new Map();
    for (const failure of failures) {
      const kind = JSON.stringify([failure.workflow, failure.step, failure.kind]);
      kinds.set(kind, [...kinds.get(kind) ?? [], failure]);
    }
    const wanted = new Map([...kinds.values()].map(samples => [JSON.stringify(samples), samples]));
    if (String([...wanted.keys()]) === String([...this.#drawn.keys()])) return;
    this.#drawn = new Map([...wanted].map(([key, samples]) =>
      [key, this.#drawn.get(key) ?? FailuresView.#kind(samples)]));
    this.element.replaceChildren(...wanted.size === 0 ? [] : [el('h2', {}, 'Failed requests'),
      el('p', { class: 'faint' }, 'The first ones of each step and kind of error'), ...this.#drawn.values()]);
  }

  static #kind([first, ...more]) {
    const place = `${first.step === null ? '' : `step ${first.step} of `}workflow ${first.workflow}`;
    return el('article', { class: 'panel failure' },
      el('h3', {}, el('span', { class: 'bad' }, visibleText(first.kind)), ` in ${visibleText(place)}`),
      FailuresView.#sample(first),
      more.length === 0 ? null
        : el('details', {}, el('summary', {}, `${more.length} more of this kind`), more.map(FailuresView.#sample)));
  }

  static #sample(failure) {
    const row = (name, content) => content === null ? [] : [el('dt', {}, name), el('dd', {}, content)];
    const lines = texts => el('pre', { tabindex: 0 }, texts.map(visibleText).join('\n'));
    const line = text => text === null ? null : el('code', {}, visibleText(text));
    const folded = (summary, headers) => headers.length === 0 ? summary
      : [summary, el('details', {}, el('summary', {}, 'Headers'), lines(headers))];
    const answer = failure.status === null ? 'none' : `status ${failure.status}`;
    return el('dl', {}, ...row('at', `${numberText(failure.afterMs / 1000, 1)} s`),
      ...row('request', failure.request === '' ? 'none' : folded(line(failure.request), failure.requestHeaders)),
      ...row('answer', folded(answer, failure.headers)),
      ...row('body', failure.body === '' ? null : lines(failure.body.trimEnd().split(/\r?\n/))),
      ...row('expected', line(failure.expected)), ...row('actual', line(failure.actual)));
  }
}

// Writes out control characters, and those that turn the direction of text.
function visibleText(text) {
  const short = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
  return text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, character =>
    short[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
