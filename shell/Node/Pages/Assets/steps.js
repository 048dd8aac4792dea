// The section about steps: plots that compare them, and one table with the workflows and their steps.
const comparedStepsMax = 7;
const busiestStepsMax = 3;

function stepsSection(status, plots, partsTable) {
  const { report } = status, { workflows, totals, timeline } = report;
  const parts = workflows.flatMap(workflow => workflowParts(workflow, report));
  if (workflows.length > 1) parts.push({ key: 'all', name: 'all workflows', isGroup: true, numbers: totals, timeline });
  const groups = workflows.flatMap(workflow => groupParts(workflow, report));
  const plotted = all => all.filter(part => part.timeline && part.longName).map(part => ({ ...part, name: visibleText(part.longName) }));
  const steps = plotted(parts);
  const shown = notableSteps(steps), compared = plotRow(plots.compared('step', timeline, shown));
  return section('steps', 'Steps', 'Steps', compared,
    !compared || shown.length === steps.length ? null : el('p', { class: 'faint' },
      `The plots show ${shown.length} of ${steps.length} steps: the busiest and the slowest. Open a row to plot any other.`),
    plotRow(plots.comparedTimes('p95 time by group', timeline, notableSteps(plotted(groups)))),
    partsTable.of([...parts, ...groups, ...apartParts(status)], totals.requests > 0));
}

// In the order of the table, so that colours do not swap when one step overtakes another.
function notableSteps(steps) {
  const most = field => [...steps].sort((a, b) => (b.numbers[field] ?? 0) - (a.numbers[field] ?? 0));
  const notable = [...new Set([...most('requests').slice(0, busiestStepsMax), ...most('p95Ms')])].slice(0, comparedStepsMax);
  return steps.filter(step => notable.includes(step));
}

function workflowParts({ name, numbers, steps = [], checks = [], timeline }, report) {
  const isOnly = report.workflows.length === 1, run = overSeveral(numbers, 'run');
  const whole = { key: JSON.stringify([name]), name, numbers, checks, timeline: isOnly ? report.timeline : timeline,
    remark: run && `whole iteration: p95 ${msText(run.p95Ms)}` };
  if (steps.length === 0) return [{ ...whole, longName: name }];
  // A second row would repeat every number.
  if (steps.length === 1 && steps[0].requests === numbers.requests) {
    const both = steps[0].name === name ? name : `${name}: ${steps[0].name}`;
    return [{ ...whole, name: both, longName: both }];
  }
  // A script's check can belong to no step, or to a group of requests.
  const loose = checks.filter(check => !steps.some(step => step.name === check.step))
    .map(check => ({ ...check, name: check.step ? `${check.step}: ${check.name}` : check.name }));
  const isShared = step =>
    report.workflows.some(other => other.name !== name && other.steps?.some(each => each.name === step.name));
  return [{ ...whole, isGroup: true, checks: loose, allChecks: checks }, ...steps.map(step => ({
    ...stepPart([name], step, checks), longName: isShared(step) ? `${name}: ${step.name}` : step.name,
    timeline: step.timeline, within: whole.timeline }))];
}

function groupParts({ name, groups = [], timeline }, report) {
  const isOnly = report.workflows.length === 1;
  return groups.length === 0 ? [] : [{ key: JSON.stringify(['groups', name, '', '']), name: isOnly ? 'groups' : `groups of ${name}`,
    remark: el('span', { class: 'faint' }, 'whole times without think times; each pass counts like one request') },
  ...groups.map(group => ({ ...stepPart([name], group, []), longName: isOnly ? group.name : `${name}: ${group.name}`,
    timeline: group.timeline, within: isOnly ? report.timeline : timeline }))];
}

const stepPart = (owner, step, checks) => ({ key: JSON.stringify([...owner, step.name]), name: step.name, isMember: true,
  numbers: { ...step, ...step.latency }, checks: checks.filter(check => check.step === step.name) });

// Assets, and the steps of before, setup and after. A heading tells how each group ended.
function apartParts(status) {
  const apart = status.report.apart ?? [];
  const groups = ['assets', 'before', 'setup', 'after'].flatMap(role => {
    const measured = apart.filter(group => group.role === role);
    return measured.length === 0 && status[role] ? [{ role, steps: [], checks: [], errorKinds: [] }] : measured;
  });
  return groups.flatMap(({ role, workflow = '', steps, checks, errorKinds }) => {
    const { state, worker, datacenter, reason } = status[role] ?? {}, place = worker ?? datacenter;
    const remarks = present([
      state ? el('span', { class: state === 'failed' ? 'bad' : null }, wordText(state), place ? ` on ${place}` : '',
        reason && reason !== state ? `: ${reason}` : '') : null,
      errorKinds.map(({ kind, count }) => el('span', { class: 'bad' }, `${visibleText(kind)} × ${numberText(count)}`)),
      el('span', { class: 'faint' }, role === 'assets' ? 'in no other count or plot' : 'not load, so in no other number or plot')]);
    return [{ key: JSON.stringify([role, workflow, '', '']), name: workflow ? `${role} of ${workflow}` : role,
      remark: remarks.map((remark, i) => [i > 0 ? ' · ' : null, remark]) },
    ...steps.map(step => ({ ...stepPart([role, workflow], step, checks), isApart: true }))];
  });
}

function assetsSection({ assets }) {
  if (!assets) return null;
  const title = 'Failed and slowest assets';
  const rows = assets.toSorted((a, b) => b.errors - a.errors).map(asset => [
    msText(asset.meanMs), numberText(asset.requests), numberText(asset.errors),
    visibleText(asset.url), visibleText(asset.error ?? '')]);
  const table = bareTable(title, ['#mean', '#requests', '#errors', 'URL', 'error'], rows);
  return section('assets', 'Assets', title, el('div', { class: 'tight' }, table));
}
