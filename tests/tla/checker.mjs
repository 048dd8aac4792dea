// Installs and runs npm's tla-checker.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));
const manifest = join(here, 'package.json');
// Beside the build's output, which git ignores.
const home = join(here, '..', '..', '.artifacts', 'tla-checker');
const installed = join(home, 'node_modules', 'tla-checker');

export function fail(message) {
  console.error(message);
  process.exit(2);
}

function wanted() {
  return JSON.parse(readFileSync(manifest, 'utf8')).dependencies['tla-checker'];
}

export function install() {
  const package_ = join(installed, 'package.json');
  if (existsSync(package_) && JSON.parse(readFileSync(package_, 'utf8')).version === wanted()) return;
  mkdirSync(home, { recursive: true });
  copyFileSync(manifest, join(home, 'package.json'));
  const command = ['install', '--no-package-lock', '--no-audit', '--no-fund', '--ignore-scripts'];
  const shell = process.platform === 'win32';
  const npm = spawnSync('npm', command, { cwd: home, encoding: 'utf8', shell });
  if (npm.error) fail(`npm could not be run (${npm.error.code}); it installs tla-checker ${wanted()}`);
  if (npm.status !== 0) fail(`npm could not install tla-checker ${wanted()}:\n${npm.stdout}${npm.stderr}`);
}

async function checker() {
  install();
  const tla = await import(pathToFileURL(join(installed, 'tla_checker.js')).href);
  tla.initSync({ module: readFileSync(join(installed, 'tla_checker_bg.wasm')) });
  return tla;
}

export function configure(text, constants, only) {
  for (const setting of constants) {
    const [name, value] = [setting.slice(0, setting.indexOf('=')), setting.slice(setting.indexOf('=') + 1)];
    const line = new RegExp(`^  ${name} = .*$`, 'm');
    if (!line.test(text)) fail(`the configuration has no constant '${name}'`);
    text = text.replace(line, () => `  ${name} = ${value}`);
  }
  if (only === null) return text;
  const lines = text.split('\n');
  if (!lines.includes(`INVARIANT ${only}`)) fail(`the configuration has no invariant '${only}'`);
  return lines.filter(line => !line.startsWith('INVARIANT ') || line === `INVARIANT ${only}`).join('\n');
}

let loaded = null;

export async function check(module_, config, statesMax) {
  loaded ??= await checker();
  const invariants = config.split('\n')
    .filter(line => line.startsWith('INVARIANT ')).map(line => line.slice('INVARIANT '.length));
  const begin = performance.now();
  const result = JSON.parse(
    loaded.check_spec_with_cfg(module_, config, '{}', statesMax, 100_000, true, false));
  const broken = /^Invariant (\d+) violated$/.exec(result.error_message ?? '');
  return {
    states: result.states_explored,
    seconds: Math.round((performance.now() - begin) / 100) / 10,
    violated: broken ? invariants[Number(broken[1])] : null,
    error: broken || result.success ? null : result.error_message ?? 'the checker gave no reason',
    warnings: result.warnings,
    trace: result.trace ?? null,
  };
}
