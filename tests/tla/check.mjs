// Checks one TLA+ module with one configuration, with npm's tla-checker, and prints one line of JSON.
//   node tests/tla/check.mjs MODULE.tla CONFIG.cfg [CONSTANT=VALUE ...] [--only INVARIANT] [--states-max N]
// CONSTANT=VALUE replaces a constant of the configuration, --only leaves one of its invariants.
// Exit code: 0 no violation, 1 a violation (its trace in the line), 2 anything else.
import { existsSync, readFileSync } from 'node:fs';
import { check, configure, fail, install } from './checker.mjs';

const [files, constants] = [[], []];
let [only, statesMax] = [null, 1_000_000];
for (let args = process.argv.slice(2); args.length > 0;) {
  const argument = args.shift();
  if (argument === '--install') { install(); process.exit(0); }
  if (argument === '--only') only = args.shift() ?? fail('--only names an invariant');
  else if (argument === '--states-max') statesMax = Number(args.shift() ?? fail('--states-max has a number'));
  else (argument.includes('=') ? constants : files).push(argument);
}
if (files.length !== 2) fail('a module and a configuration are expected: MODULE.tla CONFIG.cfg');
const [module_, config] =
  files.map(file => existsSync(file) ? readFileSync(file, 'utf8') : fail(`there is no ${file}`));
const result = await check(module_, configure(config, constants, only), statesMax);
console.log(JSON.stringify(result));
process.exit(result.violated ? 1 : result.error ? 2 : 0);
