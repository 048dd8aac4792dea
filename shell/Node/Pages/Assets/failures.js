// Errors by kind, and samples of failed requests. The target chooses their texts, so they are only ever added as text.
function errorsSection({ totals, failures = [] }) {
  const rows = [...totals.errorKinds].sort((a, b) => b.count - a.count)
    .map(kind => [visibleText(kind.kind), numberText(kind.count)]);
  const kinds = new Map();
  for (const failure of failures) {
    const key = JSON.stringify([failure.workflow, failure.step, failure.kind]);
    kinds.set(key, [...kinds.get(key) ?? [], failure]);
  }
  if (rows.length === 0 && kinds.size === 0) return null;
  return section('errors', 'Errors', 'Errors', el('div', { class: 'beside' },
    rows.length === 0 ? null : bareTable('Errors by kind', ['~kind', '#requests'], rows),
    kinds.size === 0 ? null : el('div', { class: 'wide', 'data-key': 'samples' },
      el('p', { class: 'label' }, 'Failed requests: the first ones of each step and kind'),
      [...kinds].map(([key, samples]) => failureKind(key, samples, kinds.size === 1)))));
}

function failureKind(key, [first, ...more], isOpen) {
  const place = `${first.step === null ? '' : `step ${first.step} of `}workflow ${first.workflow}`;
  return el('details', { class: 'failure', 'data-key': key, open: isOpen },
    el('summary', {}, el('b', { class: 'bad' }, visibleText(first.kind)), ` in ${visibleText(place)}`),
    failureSample(first),
    more.length === 0 ? null
      : el('details', {}, el('summary', {}, `${more.length} more of this kind`), more.map(failureSample)));
}

function failureSample(failure) {
  const row = (name, content) => content === null ? [] : [el('dt', {}, name), el('dd', { 'data-key': name }, content)];
  const lines = texts => el('pre', { tabindex: 0 }, texts.map(visibleText).join('\n'));
  const line = text => text === null ? null : el('code', {}, visibleText(text));
  const folded = (summary, headers) => headers.length === 0 ? summary
    : [summary, el('details', {}, el('summary', {}, 'Headers'), lines(headers))];
  const answer = failure.status === null ? 'none' : `status ${failure.status}`;
  const seconds = failure.afterJobMs / 1000;
  return el('dl', { class: 'pairs' }, row('at', `${numberText(seconds, 1)} s`),
    row('trace id', failure.traceId ? traceId(failure.traceId) : null),
    row('request', failure.request === '' ? 'none' : folded(line(failure.request), failure.requestHeaders)),
    row('response', folded(answer, failure.headers)),
    row('body', failure.body === '' ? null : lines(failure.body.trimEnd().split(/\r?\n/))),
    row('expected', line(failure.expected)), row('actual', line(failure.actual)));
}
