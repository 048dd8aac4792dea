// Checks the files of `hyperscale-sim run --tla-traces` against tla/PerJobVsrTrace.tla.
//   node tests/tla/trace.mjs FILE...
// Exit code: 0 all are accepted, 1 a step is rejected, 2 anything else.
import { readFileSync, statSync } from 'node:fs';
import { check, configure, fail } from './checker.mjs';

const read = name => readFileSync(new URL(`../../tla/${name}`, import.meta.url), 'utf8');
// The checker reads no files and only one declaration of each kind. So the two modules become one.
const [, constant, variable, body] =
  /^CONSTANT (\w+)\s+VARIABLE (\w+)(.*)/ms.exec(read('PerJobVsrTrace.tla'));
const module_ = read('PerJobVsr.tla').replace(/^CONSTANTS/m, `$& ${constant},`)
  .replace(/^VARIABLES/m, `$& ${variable},`).replace(/^====/m, () => body);
const config = read('PerJobVsrTrace.cfg');

const heading = /^group \S+:((?: \S+)+)$/;
const step = /^<<"\w+", (\d+), \d+, \d+, <<-?\d+, -?\d+>>, \d+>>$/;

function groupsOf(file) {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) fail(`there is no file ${file}`);
  const groups = [];
  readFileSync(file, 'utf8').trimEnd().split(/\r?\n/).forEach((text, index) => {
    const names = heading.exec(text)?.[1];
    if (names) groups.push({ line: index + 1, replicas: names.trim().split(' '), steps: [] });
    else if (Number(step.exec(text)?.[1]) < groups.at(-1)?.replicas.length) groups.at(-1).steps.push(text);
    else fail(`${file}:${index + 1}: expected 'group NAME: NODE...' or a step of one of these nodes`);
  });
  return groups;
}

// Idle groups often have the same trace.
const results = new Map();

async function faultOf(file, { line, replicas, steps }) {
  const configured = configure(config, [`N=${replicas.length}`, `Trace=<<${steps.join(', ')}>>`], null);
  if (!results.has(configured)) results.set(configured, await check(module_, configured, steps.length + 2));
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
