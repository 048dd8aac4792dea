// The section about where the load came from: datacenters, their workflows and their workers.
function datacentersSection({ report, isTerminal }, plots, partsTable) {
  const { datacenters, cells, workflows } = report, hasCells = workflows.length > 1;
  const parts = datacenters.flatMap(({ name, numbers, timeline }) => [
    { key: `datacenter ${name}`, name, numbers, timeline, isGroup: hasCells },
    ...cells.filter(cell => hasCells && cell.datacenter === name).map(cell =>
      ({ key: `cell ${JSON.stringify([name, cell.workflow])}`, name: cell.workflow, numbers: cell.numbers, isMember: true }))]);
  return section('datacenters', 'Datacenters', 'Datacenters',
    isTerminal ? el('p', {}, coverageText(report)) : null,
    report.shares ? sharesTable(report.shares) : null,
    plotRow(plots.compared('datacenter', report.timeline, datacenters.filter(part => part.timeline))),
    parts.length === 0 ? null : partsTable.of(parts), generators(report.workers));
}

function sharesTable(shares) {
  const rows = shares.map(({ datacenter, percent, from, isLost, isUnreported, plannedRequests, requests }) => [
    datacenter || '–', `${Number(percent.toFixed(2))}%`, plannedRequests === null ? '–' : numberText(plannedRequests),
    isUnreported ? 'unknown' : numberText(requests),
    [from && `took over the rest from ${from}`, isLost && 'was lost'].filter(Boolean).join('; ')]);
  return el('div', { class: 'tight shares' },
    table('The shares of the load, in requests', ['datacenter', '#share', '#planned', '#sent', 'move'], rows));
}

function coverageText({ coverage, shares }) {
  const what = shares?.some(share => share.isLost) ? 'parts' : 'datacenters';
  const parts = [`${coverage.completed} of ${coverage.slots} ${what} completed`];
  if (coverage.missing.length > 0) parts.push(`no report from ${coverage.missing.join(', ')}`);
  const done = coverage.doneRequests === null ? 'an unknown number'
    : `${coverage.isPartlyUnknown ? 'at least ' : ''}${numberText(coverage.doneRequests)}`;
  if (coverage.plannedRequests) parts.push(`${done} of ${numberText(coverage.plannedRequests)} planned requests sent`);
  return `${parts.join('; ')}.`;
}

function generators(workers) {
  if (workers.length === 0) return null;
  const rows = workers.map(({ name, numbers }) => [
    name, countText(numbers, 'requests'),
    numbers.cpuSeconds === undefined || !numbers.loadSeconds ? '–' : numberText(numbers.cpuSeconds / numbers.loadSeconds, 2),
    numbers.peakMemoryBytes === undefined ? '–' : bytesText(numbers.peakMemoryBytes), msText(numbers.lag?.p99Ms)]);
  const delays = present(workers.map(worker => worker.numbers.lag?.p99Ms));
  return el('details', { class: 'tight' },
    el('summary', {}, `Load generators: ${counted(workers.length, 'worker')}`,
      delays.length === 0 ? null : `, own delay (p99) up to ${msText(Math.max(...delays))}`),
    table('What each worker used; a long own delay means too little CPU',
      ['worker', '#requests', '#cores used', '#memory', '#own delay, p99'], rows));
}
