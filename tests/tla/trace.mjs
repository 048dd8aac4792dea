// Checks the files of `hyperscale-sim run --tla-traces` against the trace modules in tla/.
//   node tests/tla/trace.mjs FILE...
// Exit code: 0 all are accepted, 1 a step is rejected, 2 anything else.
import { readFileSync, statSync } from 'node:fs';
import { check, configure, fail } from './checker.mjs';

const read = name => readFileSync(new URL(`../../tla/${name}`, import.meta.url), 'utf8');

// The checker reads no files and only one declaration of each kind. So the two modules become one.
function moduleOf(name) {
  const [, constant, variable, body] = /^CONSTANT (\w+)\s+VARIABLE (\w+)(.*)/ms.exec(read(`${name}Trace.tla`));
  return read(`${name}.tla`).replace(/^CONSTANTS/m, `$& ${constant},`)
    .replace(/^VARIABLES/m, `$& ${variable},`).replace(/^====/m, () => body);
}

// A cluster has a trace for each ledger group. A small world has one, with the constants of its module.
function begin(text) {
  const nodes = /^group \S+:((?: \S+)+)$/.exec(text)?.[1].trim().split(' ').length;
  if (nodes) {
    const step = /^<<"\w+", (\d+), \d+, \d+, <<-?\d+, -?\d+>>, \d+>>$/;
    return { name: 'PerJobVsr', constants: [`N=${nodes}`], allows: line => Number(step.exec(line)?.[1]) < nodes };
  }
  const [, name, constants] = /^module (Idempotency|RetryBudget|BestEffort):((?: \w+=\S+)*)$/.exec(text) ?? [];
  const step = /^<<"\w+"(, \d+){3}(, "\w*"){2}>>$/;
  return name && { name, constants: constants.split(' ').slice(1), allows: line => step.test(line) };
}

function groupsOf(file) {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) fail(`there is no file ${file}`);
  const groups = [];
  readFileSync(file, 'utf8').trimEnd().split(/\r?\n/).forEach((text, index) => {
    const group = begin(text);
    if (group) groups.push({ ...group, line: index + 1, steps: [] });
    else if (groups.at(-1)?.allows(text)) groups.at(-1).steps.push(text);
    else fail(`${file}:${index + 1}: expected 'group NAME: NODE...', 'module NAME: CONSTANT...' or a step of it`);
  });
  return groups;
}

// Idle groups often have the same trace.
const results = new Map();

async function faultOf(file, { name, constants, line, steps }) {
  const configured = configure(read(`${name}Trace.cfg`), [...constants, `Trace=<<${steps.join(', ')}>>`], null);
  if (!results.has(configured))
    results.set(configured, await check(moduleOf(name), configured, steps.length + 2));
  const { states, violated, error } = results.get(configured);
  if (error) fail(`${file}:${line}: ${error}`);
  if (violated) return `${file}:${line + states - 1}: rejected: ${violated} does not hold`;
  return states === steps.length + 1 ? null : `${file}:${line + states}: rejected: ${steps[states - 1]}`;
}

const files = process.argv.slice(2);
if (files.length === 0) fail('name the files that `hyperscale-sim run --tla-traces DIR` wrote');
for (const file of files) {
  const groups = groupsOf(file);
  let fault = null;
  for (const group of groups) fault ??= await faultOf(file, group);
  const steps = groups.reduce((sum, group) => sum + group.steps.length, 0);
  console.log(fault ?? `${file}: accepted: ${steps} steps of ${groups.length} groups`);
  if (fault) process.exitCode = 1;
}
