// `npm run dev -- [COMMAND] [FLAGS]`: runs a server, by default the quick start, and restarts it whenever one of its
// source files is saved. Vite serves the web UI with hot reload, unless `--no-ui` is given. `--inspect` and its variants
// go to Node.js, and all other flags to Tocsin.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { parseArgs } from 'node:util';
import { context } from 'esbuild';
import { BUNDLE_OPTIONS, EXTERNAL, PROGRAM_ENTRY } from './lib/bundle-options.mjs';
import { fail, root, run } from './lib/process.mjs';
import { toWorkerOptions } from './lib/workers.mjs';

const DEFAULT_PORT = 9093;

/** How long a process gets to exit before it is killed. At a breakpoint, it can't handle a signal. */
const STOP_LIMIT_MS = 3_000;

/** A debugger needs the sources, and one statement on each line. */
const DEBUGGABLE = { sourcesContent: true, minifyWhitespace: false, lineLimit: 0 };

const args = process.argv.slice(2);
const nodeFlags = args.filter((arg) => /^--inspect(?:-brk|-wait)?(?:=|$)/.test(arg));
const flags = args.filter((arg) => arg !== '--no-ui' && !nodeFlags.includes(arg));
const command = /^\w/.test(flags[0] ?? '') ? flags.shift() : 'quickstart';
const hasNotifier = command !== 'evaluator';

// The notifier serves a built web UI on its own port, which the links in notifications open.
if (hasNotifier && !existsSync(`${root}dist/ui`)) {
  say('building the web UI, only this first time');
  await run(process.execPath, ['scripts/build-ui.mjs'], { show: true });
}

const vite = hasNotifier && !args.includes('--no-ui') ? startVite(await findNotifierUrl()) : null;
const outdir = createOutputDirectory();
let server = null;
let isStopping = false;
/** The last restart. Each one waits for the one before it. */
let restarting = Promise.resolve();
/** The bundles that are being built, or whose last build failed. */
const unusableBundles = new Set(['program', 'workers']);

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stopAll());
// This covers a crash of this script.
process.on('exit', () => [server, vite].forEach((child) => child?.kill()));

await watch('program', { ...BUNDLE_OPTIONS, entryPoints: { tocsin: PROGRAM_ENTRY }, external: EXTERNAL, outdir });
await watch('workers', toWorkerOptions(outdir));

/** Returns where the notifier is going to listen. Exits if another program has the default port. */
async function findNotifierUrl() {
  const { values } = parseArgs({ args: flags, options: { 'web.listen-address': { type: 'string' } }, strict: false });
  const address = values['web.listen-address'] ?? process.env.TOCSIN_WEB_LISTEN_ADDRESS;
  if (address) return `http://${address.replace(/^:/, '127.0.0.1:')}`;
  // The quick start would move to another port, and the web UI would then talk to that other program.
  const probe = createServer().listen(DEFAULT_PORT, '127.0.0.1');
  await once(probe, 'listening').catch(() =>
    fail(`port ${DEFAULT_PORT} is in use; choose another with --web.listen-address`),
  );
  probe.close();
  return `http://127.0.0.1:${DEFAULT_PORT}`;
}

function startVite(notifierUrl) {
  return spawn(process.execPath, [`${root}node_modules/.bin/vite`, `${root}apps/ui`, '--clearScreen=false'], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...process.env, TOCSIN_NOTIFIER_URL: notifierUrl },
  });
}

/** Creates this run's own output directory, with the files that the program expects around it, until the exit. */
function createOutputDirectory() {
  mkdirSync(`${root}.dev`, { recursive: true });
  // All runs share this link, because a rule file's path identifies its rules in the stored state.
  execFileSync('ln', ['-sfn', '../examples', `${root}.dev/examples`]);
  const directory = mkdtempSync(`${root}.dev/build-`);
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  symlinkSync(`${root}dist/ui`, `${directory}/ui`);
  return directory;
}

/** Builds a bundle now and after each change. esbuild prints the errors. */
async function watch(name, options) {
  const setup = ({ onStart, onEnd }) => {
    onStart(() => {
      unusableBundles.add(name);
      say(`building the ${name}`);
    });
    onEnd(({ errors }) => {
      if (errors.length > 0) return say('the build failed; fix the error and save the file');
      unusableBundles.delete(name);
      restarting = restarting.then(restartServer);
    });
  };
  const bundle = await context({
    ...options,
    ...DEBUGGABLE,
    plugins: [...options.plugins, { name: 'restart', setup }],
  });
  await bundle.watch();
}

async function restartServer() {
  if (unusableBundles.size > 0) return;
  await stop(server);
  if (isStopping) return;
  say(`starting tocsin ${command}`);
  const started = spawn(process.execPath, [...nodeFlags, `${outdir}/tocsin.cjs`, command, ...flags], {
    // As with `npm start`, relative paths in flags refer to the directory where npm was run.
    cwd: process.env.npm_lifecycle_event === 'dev' ? process.env.INIT_CWD : undefined,
    stdio: 'inherit',
    env: {
      TOCSIN_STORAGE_PATH: `${root}.dev/data/${command}`,
      ...process.env,
      // Unlike a flag, this also applies to worker threads.
      NODE_OPTIONS: `--enable-source-maps ${process.env.NODE_OPTIONS ?? ''}`,
    },
  });
  started.on('exit', (code, signal) => {
    if (!started.killed && !isStopping)
      say(`Tocsin exited with ${code ?? signal}; save a source file to start it again`);
  });
  server = started;
}

/** Resolves when the process has exited. */
async function stop(child) {
  if (!child?.kill()) return;
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_LIMIT_MS);
  await once(child, 'exit');
  clearTimeout(timer);
}

async function stopAll() {
  if (isStopping) return;
  isStopping = true;
  await Promise.all([stop(server), stop(vite)]);
  process.exit(0);
}

function say(message) {
  console.log(`dev: ${message}`);
}
