// `npm run verify`: all checks that need no servers. `--static`: without the tests. `--lint`: what `npm run lint` runs.
import { availableParallelism } from 'node:os';
import { run } from './lib/process.mjs';

const cache = 'node_modules/.cache';

/** Longest first, as they share the processors. `lint`: part of `npm run lint`, too. */
const checks = [
  { name: 'core tests', command: 'vitest run --project core --passWithNoTests', isTest: true },
  { name: 'lint', command: `eslint . --cache --cache-location ${cache}/eslint/`, isLint: true },
  {
    name: 'spelling',
    command: `cspell lint --no-progress --no-summary --cache --cache-location ${cache}/cspell .`,
    isLint: true,
  },
  { name: 'types', command: 'tsc --noEmit -p tsconfig.json' },
  { name: 'page types', command: 'tsc --noEmit -p apps/ui/tsconfig.json' },
  { name: 'imports', command: 'depcruise apps libs test --config .dependency-cruiser.mjs', isLint: true },
  { name: 'folder cycles', command: 'depcruise apps libs --config .dependency-cruiser-folders.mjs', isLint: true },
  { name: 'format', command: `prettier --check . --cache --cache-location ${cache}/prettier/verify` },
];

const only = { '--static': ({ isTest }) => !isTest, '--lint': ({ isLint }) => isLint }[process.argv[2]] ?? (() => true);
const waiting = checks.filter(only);
const failed = [];
await Promise.all(
  Array.from({ length: Math.min(availableParallelism(), checks.length) }, async () => {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) await report(check);
  }),
);

if (failed.length > 0) {
  console.log(`\nverify failed: ${failed.join(', ')}`);
  process.exit(1);
}
console.log('\nverify passed');

async function report({ name, command }) {
  const startedMs = Date.now();
  const [program, ...args] = command.split(' ');
  const { code, output } = await run(`node_modules/.bin/${program}`, args);
  const seconds = ((Date.now() - startedMs) / 1000).toFixed(1).padStart(6);
  console.log(`${code === 0 ? 'ok  ' : 'FAIL'} ${name.padEnd(13)} ${seconds} s`);
  if (code === 0) return;
  failed.push(name);
  console.log(output.trimEnd());
}
