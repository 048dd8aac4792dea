// Trace ids, which the reader takes to a tracing system.
function traceId(id) {
  return el('span', { class: 'trace', 'data-key': id }, el('code', {}, visibleText(id)),
    el('button', { class: 'small', 'aria-label': 'Copy the trace id', onclick: copyTraceId }, 'copy'));
}

// navigator.clipboard is missing on the page of a gate without HTTPS. If this fails too, the id is selected.
function copyTraceId({ currentTarget: button }) {
  getSelection().selectAllChildren(button.previousSibling);
  if (!document.execCommand('copy')) return;
  button.textContent = 'copied';
  setTimeout(() => button.textContent = 'copy', 1500);
}

function slowestSection({ slowest, workflows }) {
  if (!slowest) return null;
  const shownMax = 5;
  const placeOf = ({ workflow, step }) => [workflows.length > 1 || !step ? workflow : '', step].filter(Boolean).join(': ');
  const rows = slowest.map(request => [msText(request.ms),
    `${numberText(request.afterJobMs / 1000, 1)} s`,
    visibleText(placeOf(request)), traceId(request.traceId)]);
  const list = some => bareTable('Slowest traced requests', ['#latency', '#at', 'step', 'trace id'], some);
  return section('traces', 'Traces', 'Slowest traced requests', el('div', { class: 'tight' }, list(rows.slice(0, shownMax)),
    rows.length <= shownMax ? null
      : el('details', {}, el('summary', {}, `${rows.length - shownMax} more`), list(rows.slice(shownMax)))));
}
