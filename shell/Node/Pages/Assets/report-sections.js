// The short sections of a result. Each is null if the job has nothing for it.
function thresholdsSection({ report, isTerminal }) {
  const thresholds = [...report.thresholds, report.missingLoadLimit].filter(Boolean);
  if (thresholds.length === 0) return null;
  const place = threshold => [
    threshold.metric && `metric ${threshold.metric}`,
    threshold.check && `check ${threshold.check}`,
    threshold.step && (threshold.step === '*' ? 'each step' : `step ${threshold.step}`),
    threshold.worstStep && `the worst is ${threshold.worstStep}`,
    threshold.stage && `stage ${threshold.stage}`,
    threshold.workflow && `workflow ${threshold.workflow}`].filter(Boolean).join(', ') || 'whole job';
  const verdict = ({ isUnknown, passed, value }) => {
    if (isUnknown) return el('span', { class: 'warn' }, 'unknown');
    if (!isTerminal && value === null) return el('span', { class: 'faint' }, 'none yet');
    return passed ? el('span', { class: 'good' }, isTerminal ? '✓ passed' : '✓ holds so far')
      : el('span', { class: 'bad' }, '✗ crossed');
  };
  // A share has all its digits, so that it cannot seem to contradict the verdict. A latency has microseconds.
  const measured = ({ text, value }) => value === null ? 'nothing'
    : unroundedText(value, Math.abs(value) < 1 && !/^\s*\w+Ms\b/.test(text) ? 6 : 3);
  const condition = ({ text, isDefault }) => isDefault ? `${text} (default)` : text;
  const rows = thresholds.map(threshold =>
    [verdict(threshold), condition(threshold), measured(threshold), place(threshold)]);
  return section('thresholds', 'Thresholds', 'Thresholds',
    el('div', { class: 'tight' }, bareTable('Thresholds', ['verdict', 'threshold', '#measured', 'of'], rows)));
}

function decisionsSection({ decisions }) {
  return decisions ? section('decisions', 'Decisions', 'What the cluster decided',
    el('ul', {}, decisions.map(({ ad, text }) => el('li', {}, visibleText(text), el('span', { class: 'faint' }, ` (AD-${ad})`))))) : null;
}

// A long note shows its first sentence.
function notesSection({ notes }) {
  const item = note => {
    const [, first, rest] = note.match(/^(.+?\.) ([A-Z].*)$/s) ?? [];
    // The numbers in a note change while the job runs, and it is still the same note.
    return el('li', { 'data-key': note.replace(/[\d.,]+/g, '') },
      !rest ? note : el('details', {}, el('summary', {}, first), rest));
  };
  return notes.length === 0 ? null : section('notes', 'Notes', 'Notes', el('ul', {}, notes.map(item)));
}

function incompleteSection({ slots }) {
  const rows = slots.filter(slot => !slot.share?.isLost).flatMap(slot => [
    ...slot.state && slot.state !== 'completed' ? [[slot.datacenter || '–', '', wordText(slot.state), slot.reason]] : [],
    ...slot.workflows.filter(workflow => workflow.state && workflow.state !== 'completed').map(workflow =>
      [slot.datacenter, workflow.name, wordText(workflow.state), [workflow.reason,
        workflow.output ? el('pre', {}, workflow.output) : '']])]);
  return rows.length === 0 ? null : section('incomplete', 'Not completed', 'What did not complete',
    bareTable('What did not complete', ['datacenter', 'workflow', 'state', '~why'], rows));
}

function baselineSection({ baseline }) {
  if (!baseline) return null;
  const kinds = { worse: 'bad', tolerated: 'warn', better: 'good' };
  const placeOf = ({ datacenter, workflow, step, stage }) => datacenter
    ?? [workflow ?? 'all', step, stage && `stage ${stage}`].filter(Boolean).join(' · ');
  // A job can have hundreds of parts, so only those that differ get a row.
  const shown = [...baseline.differences, ...baseline.parts ?? []]
    .filter(each => !(each.datacenter ?? each.workflow) || each.change in kinds);
  const rows = shown.map(each => {
    const { metric, a, b, change } = each;
    const text = value => metric === 'error rate' && value !== null ? percentText(100 * value) : figureText(value);
    return [el('span', { class: kinds[change] ?? 'faint' }, wordText(change)), placeOf(each), metric, text(a), text(b)];
  });
  return section('baseline', 'Baseline', 'Baseline',
    table(`Compared with job ${baseline.id}; up to ${+(100 * baseline.tolerance).toFixed(2)}% worse is tolerated`,
      ['verdict', 'part', 'metric', '#baseline', '#this job'], rows));
}

function metricsSection({ workflows }) {
  const fields = ['count', 'sum', 'avg', 'min', 'p50', 'p95', 'p99', 'max'];
  const text = value => Number.isInteger(value) ? numberText(value)
    : value && Math.abs(value) < 1 ? value.toLocaleString('en-US', { maximumSignificantDigits: 3 }) : figureText(value);
  const rows = workflows.flatMap(({ name, metrics = [] }) => metrics.map(metric =>
    [visibleText(workflows.length > 1 ? `${name}: ${metric.name}` : metric.name), ...fields.map(field => text(metric[field]))]));
  return rows.length === 0 ? null : section('metrics', 'Own metrics', 'Own metrics of scripts',
    table('Over all workers, in the unit of the script. The sum is the value of a counter.',
      ['metric', '#values', '#sum', '#average', '#least', '#p50', '#p95', '#p99', '#largest'], rows));
}
