import { execFile, execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  globSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { webhookConfig } from '../../support/configs';
import { getHeapMib } from '../../support/heap-share';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const PROGRAM = `${ROOT}bin/tocsin`;

/** Runs a program until it exits. */
function run(command: string, args: readonly string[], cwd = ROOT, more: Readonly<Record<string, string>> = {}) {
  const env = { ...process.env, REDIS_URL: '', ...more };
  return new Promise<{ code: number; out: string; err: string }>((resolve) => {
    const child = execFile(command, args, { cwd, env }, (_error, out, err) => {
      resolve({ code: child.exitCode ?? -1, out, err });
    });
  });
}

const tocsin = (...args: string[]) => run(PROGRAM, args);

const started = new Started();
afterEach(() => started.stopAll());

const TIMERS = { groupWaitMs: 1_000, groupIntervalMs: 1_000 };

/** A directory with an `alertmanager.yml`. */
async function configured(text = webhookConfig('http://127.0.0.1:1/', TIMERS)): Promise<TempDirectory> {
  const directory = await started.add(new TempDirectory());
  directory.write('alertmanager.yml', text);
  return directory;
}

describe('bin/tocsin', () => {
  it('prints its help after less than a second of CPU time', async () => {
    const directory = await started.add(new TempDirectory());
    // CPU time, because real time depends on other processes.
    const hook = directory.write(
      'hook.cjs',
      `process.on('exit', () => {
        const { user, system } = process.cpuUsage();
        require('node:fs').writeFileSync(${JSON.stringify(directory.file('work'))}, String((user + system) / 1e6));
      });`,
    );
    expect(await run(PROGRAM, ['--help'], ROOT, { NODE_OPTIONS: `--require=${hook}` })).toMatchObject({
      code: 0,
      err: '',
      out: expect.stringContaining('usage: tocsin'),
    });
    const seconds = Number(readFileSync(directory.file('work'), 'utf8'));
    expect(seconds).toBeGreaterThan(0);
    expect(seconds).toBeLessThan(1);
  });

  it('uses the compile cache for a command that runs a second time', async () => {
    await tocsin('--version');
    const { err } = await run(PROGRAM, ['--version'], ROOT, { NODE_DEBUG_NATIVE: 'COMPILE_CACHE' });
    expect(err).toMatch(/cache for .*\/tools-\w+\.cjs was accepted/);
  });

  describe('on a machine with Node.js 20', () => {
    async function oldMachine() {
      const directory = await started.add(new TempDirectory());
      chmodSync(directory.write('node', '#!/bin/sh\necho v20.19.0\n'), 0o755);
      return { directory, env: { PATH: `${directory.path}:${process.env['PATH']}` } };
    }

    it('runs with the Node.js that npm has installed', async () => {
      const { directory, env } = await oldMachine();
      symlinkSync(PROGRAM, directory.file('tocsin'));
      const { code, out } = await run('./tocsin', ['--version'], directory.path, env);
      expect([code, out]).toEqual([0, expect.stringContaining('node24.')]);
    });

    it('asks for Node.js 24 if there is none', async () => {
      const { directory, env } = await oldMachine();
      for (const name of ['bin', 'dist']) mkdirSync(directory.file(name));
      directory.write('dist/tocsin.cjs', '');
      copyFileSync(PROGRAM, directory.file('bin/tocsin'));
      expect(await run('bin/tocsin', ['--version'], directory.path, env)).toEqual({
        code: 1,
        out: '',
        err: 'tocsin: error: Tocsin needs Node.js 24 or newer: please install it\n',
      });
    });
  });

  describe('under a memory limit', () => {
    /** Returns the heap size that the launcher passes on a machine with 16 GiB. Null if it passes none. */
    async function launch(args: string, limitMib: number, nodeOptions = ''): Promise<number | null> {
      const directory = await started.add(new TempDirectory());
      directory.write(
        'limit.cjs',
        `process.constrainedMemory = () => ${limitMib} * 2 ** 20; require('os').totalmem = () => 2 ** 34;`,
      );
      const node = `#!/bin/sh
        case $1 in -p | --version) exec '${process.execPath}' --require ./limit.cjs "$@" ;; *) echo "$@" ;; esac`;
      chmodSync(directory.write('node', node), 0o755);
      directory.write('flags', '--config.file=standalone\n');
      directory.write('command', 'standalone\n');
      const env = { PATH: `${directory.path}:${process.env['PATH']}`, NODE_OPTIONS: nodeOptions };
      const { out, err } = await run(PROGRAM, args.split(' '), directory.path, env);
      expect([out, err]).toEqual([expect.stringContaining(`tocsin.cjs ${args}`), '']);
      const size = /--max-old-space-size=(\d+)/.exec(out)?.[1];
      return size === undefined ? null : Number(size);
    }

    it.each([
      ['notifier', 1_024, 768],
      ['--config.file=a.yml', 640, 384],
      ['--log.level=debug notifier', 4_096, 3_072],
      ['@flags', 1_024, 768],
    ])('gives `%s` with %i MiB a heap of %i MiB, as the storms do', async (args, limitMib, heapMib) => {
      expect([await launch(args, limitMib), getHeapMib('notifier', limitMib)]).toEqual([heapMib, heapMib]);
    });

    it.each([
      ['notifier', 0, ''],
      ['notifier', 2 ** 44, ''],
      ['notifier', 512, ''],
      ['notifier', 1_024, '--max_old_space_size=100'],
      ['notifier', 1_024, '--max-old-space-size-percentage=60'],
      ['standalone', 1_024, ''],
      ['--log.level=debug evaluator', 1_024, ''],
      ['@command', 1_024, ''],
    ])('leaves the heap of `%s` with %i MiB and the options "%s" to Node.js', async (args, limitMib, nodeOptions) => {
      expect(await launch(args, limitMib, nodeOptions)).toBeNull();
    });
  });

  it('has enough threads to look up names while DNS does not respond for others', async () => {
    const directory = await started.add(new TempDirectory());
    // Half of the threads look up names. All are created when the first one is needed.
    const hook = directory.write(
      'hook.cjs',
      `process.on('exit', () => {
        const { readFileSync, stat } = require('node:fs');
        stat('/', () => {});
        console.log(/^Threads:.*/m.exec(readFileSync('/proc/self/status', 'utf8'))[0]);
      });`,
    );
    const env = { NODE_OPTIONS: `--require=${hook}`, UV_THREADPOOL_SIZE: '' };
    const { out } = await run(PROGRAM, ['--version'], ROOT, env);
    expect(Number(/^Threads:\s+(\d+)$/m.exec(out)?.[1])).toBeGreaterThan(64);
  });

  it('runs from any directory and through symbolic links', async () => {
    const directory = await started.add(new TempDirectory());
    symlinkSync(PROGRAM, directory.file('first'));
    symlinkSync('first', directory.file('second'));
    expect(await run('./second', ['--version'], directory.path)).toMatchObject({
      code: 0,
      out: expect.stringContaining('tocsin, version'),
    });
  });

  it.each([
    ['the environment', { TOCSIN_BRANCH: 'release', TOCSIN_REVISION: 'abc' }, 'release abc\n'],
    ['nothing without git', { GIT_DIR: '/nowhere', TOCSIN_BRANCH: '', TOCSIN_REVISION: '' }, ' \n'],
  ])('is built with the revision of %s', (_, env, printed) => {
    const options = { cwd: ROOT, env: { ...process.env, ...env }, encoding: 'utf8' as const };
    expect(execFileSync('node', ['scripts/lib/revision.mjs'], options)).toBe(printed);
  });

  it('explains how to build it if that was not done', async () => {
    const directory = await started.add(new TempDirectory());
    mkdirSync(directory.file('bin'));
    copyFileSync(PROGRAM, directory.file('bin/tocsin'));
    const { code, out, err } = await run(directory.file('bin/tocsin'), ['--help']);
    expect([code, out]).toEqual([1, '']);
    expect(err).toContain("run 'npm ci && npm run build'");
  });

  it.each([
    [['notifier', '--nope'], "tocsin: error: unknown long flag '--nope', try --help\n"],
    [['nope'], "tocsin: error: unknown command 'nope', try --help\n"],
    [['notifier', '--cluster.peer=a:9094'], /^tocsin: error: --cluster.peer is not supported.*Set REDIS_URL/],
    [['notifier', '--redis.url=nowhere'], /^tocsin: error: invalid Redis URL/],
    [['notifier', '--config.file=/nowhere/alertmanager.yml'], /\/nowhere\/alertmanager\.yml/],
    [
      ['alert', 'add', 'X', '--notifier.url=http://127.0.0.1:9'],
      /^tocsin: error: cannot reach http:\/\/127\.0\.0\.1:9/,
    ],
  ])('rejects %j with an error on stderr and exit code 1', async (args, error) => {
    const directory = await started.add(new TempDirectory());
    const { code, out, err } = await run(PROGRAM, args, directory.path);
    expect([code, out]).toEqual([1, '']);
    expect(err).toMatch(error);
    expect(err).not.toMatch(/^\s+at /m);
  });
});

describe('tocsin check config', () => {
  it('accepts the configurations of the examples', async () => {
    const files = ['examples/quickstart/alertmanager.yml', 'examples/cluster/alertmanager.yml'];
    const { code, out, err } = await tocsin('check', 'config', ...files);
    expect([code, err]).toEqual([0, '']);
    for (const file of files) expect(out).toContain(`Checking '${file}'  SUCCESS`);
    expect(out).toContain(' - 1 receivers');
  });

  it('prints every error with its position', async () => {
    const directory = await configured(
      'route:\n  receiver: nobody\n  group_wiat: 5s\nreceivers:\n  - name: team\n    colour: red\n',
    );
    const file = directory.file('alertmanager.yml');
    const { code, out, err } = await tocsin('check', 'config', file);
    expect(code).toBe(1);
    expect(out).toContain(`Checking '${file}'  FAILED`);
    expect(err).toContain(`${file}:3:3: unknown field "group_wiat", did you mean "group_wait"?`);
    expect(err).toContain(`${file}:6:5: unknown field "colour"`);
  });

  it('prints warnings, except with --no-lint', async () => {
    const directory = await configured(
      'route:\n  receiver: team\nreceivers:\n  - { name: team, webhook_configs: [url: http://a.test] }\n  - name: spare\n',
    );
    const file = directory.file('alertmanager.yml');
    expect(await tocsin('check', 'config', '--no-lint', file)).toMatchObject({ code: 0, err: '' });
    const { code, out, err } = await tocsin('check', 'config', file);
    expect([code, err]).toEqual([0, `${file}:5:11: warning: no route uses receiver "spare" (receiver-unused)\n`]);
    expect(out).toContain(`Checking '${file}'  SUCCESS`);
  });

  it('reads matchers according to --enable-feature', async () => {
    const matcher = 'route: { receiver: team, routes: [{ matchers: [\'"a b"=c\'] }] }';
    const file = (
      await configured(`${matcher}\nreceivers: [{ name: team, webhook_configs: [url: http://a.test] }]\n`)
    ).file('alertmanager.yml');
    const check = async (...flags: string[]) => tocsin('check', 'config', ...flags, file);
    expect(await check()).toMatchObject({ code: 0, err: '' });
    expect(await check('--enable-feature=utf8-strict-mode')).toMatchObject({ code: 0, err: '' });
    const { code, err } = await check('--enable-feature=classic-mode');
    expect([code, err]).toEqual([1, expect.stringContaining('bad matcher format: "a b"=c')]);
    expect((await check('--enable-feature=nope')).err).toContain("unknown option 'nope' for --enable-feature");
  });

  it('checks the other files if one is missing', async () => {
    const { code, out, err } = await tocsin('check', 'config', '/nowhere.yml', 'examples/quickstart/alertmanager.yml');
    expect(code).toBe(1);
    expect(err).toContain('/nowhere.yml');
    expect(out).toContain("Checking 'examples/quickstart/alertmanager.yml'  SUCCESS");
  });
});

describe('tocsin check rules', () => {
  it('accepts the rules of the quick start', async () => {
    expect(await tocsin('check', 'rules', 'examples/quickstart/rules.yml')).toEqual({
      code: 0,
      out: 'Checking examples/quickstart/rules.yml\n  SUCCESS: 5 rules found\n\n',
      err: '',
    });
  });

  it('prints every error with its position', async () => {
    const directory = await started.add(new TempDirectory());
    const file = directory.write(
      'rules.yml',
      'groups:\n  - name: a\n    rules:\n      - alert: X\n        expr: up\n        fro: 5m\n      - alert: Y\n        expr: up\n        for: soon\n',
    );
    const { code, out, err } = await tocsin('check', 'rules', file);
    expect(code).toBe(1);
    expect(out).toContain(`Checking ${file}\n`);
    expect(err).toContain('FAILED');
    expect(err).toMatch(/rules\.yml: 6:9: unknown field "fro".*\n.*rules\.yml: 9:14: not a valid duration/);
  });
});

/** Whether SIGHUP no longer ends a process. */
function catchesSignals(pid: number): boolean {
  const caught = /^SigCgt:\s*(\w+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${caught}`) & 1n) === 1n;
}

describe('server', () => {
  const flags = ['--web.listen-address=127.0.0.1:0', '--storage.path=data'];

  it('exits with 0 on SIGTERM and SIGINT', async () => {
    const directory = await configured();
    for (const signal of ['SIGTERM', 'SIGINT'] as const) {
      const server = await RunningProcess.start({
        command: PROGRAM,
        args: ['notifier', ...flags],
        cwd: directory.path,
        env: { REDIS_URL: '' },
      });
      server.signal(signal);
      expect(await server.exited).toEqual({ code: 0, signal: null });
    }
  });

  it('handles signals that arrive while the program is being loaded', async () => {
    const directory = await configured();
    const startAndSend = async (signal: NodeJS.Signals): Promise<RunningProcess> => {
      const options = { command: PROGRAM, args: ['notifier', ...flags], cwd: directory.path, env: { REDIS_URL: '' } };
      const server = await started.add(RunningProcess.spawn(options));
      await waitFor('its first signal handler', () => catchesSignals(server.pid), { everyMs: 1 });
      server.signal(signal);
      return server;
    };
    expect(await (await startAndSend('SIGTERM')).exited).toEqual({ code: 0, signal: null });
    const reloaded = await startAndSend('SIGHUP');
    await waitFor('a reload after the start', () => {
      return reloaded.output.split('msg="Completed loading of configuration file"').length === 3;
    });
  });

  it('saves its code cache after the first start, reuses it, and replaces one that V8 rejects', async () => {
    const directory = await configured();
    const hook = directory.write('hook.cjs', "process.once('tocsin:started', () => console.log('has started'));");
    const env = { REDIS_URL: '', NODE_COMPILE_CACHE: directory.file('cache'), NODE_OPTIONS: `--require=${hook}` };
    const startAndStop = async () => {
      const options = { command: PROGRAM, args: ['notifier', ...flags], cwd: directory.path, env };
      const server = await started.add(RunningProcess.spawn(options));
      await waitFor('the start', () => server.output.includes('has started'), { limitMs: 60_000 });
      server.signal('SIGTERM');
      expect(await server.exited).toEqual({ code: 0, signal: null });
    };
    await startAndStop();
    const [cacheFile = ''] = globSync(directory.file('cache/*/program-*'));
    const savedAtMs = statSync(cacheFile).mtimeMs;

    await startAndStop();
    expect(statSync(cacheFile).mtimeMs).toBe(savedAtMs);

    writeFileSync(cacheFile, 'corrupt');
    await startAndStop();
    expect(statSync(cacheFile).size).toBeGreaterThan(1_000_000);
  });

  it('does not start with the storage path of another one', async () => {
    const directory = await configured();
    const first = await started.add(
      RunningProcess.start({
        command: PROGRAM,
        args: ['notifier', ...flags],
        cwd: directory.path,
        env: { REDIS_URL: '' },
      }),
    );
    const { code, err } = await run(PROGRAM, ['notifier', ...flags], directory.path);
    expect(code).toBe(1);
    expect(err).toMatch(
      new RegExp(`tocsin: error: storage path .* is in use by another Tocsin process \\(pid ${first.pid}\\)`),
    );
  });

  it('does not start on the port of another one', async () => {
    const directory = await configured();
    const other = await started.add(
      RunningProcess.start({
        command: PROGRAM,
        args: ['notifier', ...flags],
        cwd: directory.path,
        env: { REDIS_URL: '' },
      }),
    );
    const taken = [`--web.listen-address=${other.addresses[0]}`, '--storage.path=data2'];
    const { code, err } = await run(PROGRAM, ['notifier', ...taken], directory.path);
    expect(code).toBe(1);
    expect(err).toContain('another program uses this port');
  });

  it('does not start with an invalid configuration', async () => {
    const directory = await configured('route:\n  receiver: nobody\nreceivers: []\n');
    const { code, err } = await run(PROGRAM, ['notifier', ...flags], directory.path);
    expect(code).toBe(1);
    expect(err).toContain('nobody');
  });
});

describe('tocsin webhook-printer', () => {
  it('listens until it is stopped', async () => {
    const printer = await RunningProcess.spawn({
      command: PROGRAM,
      args: ['webhook-printer', '--web.listen-address=127.0.0.1:0'],
    });
    await waitFor('the printer', () => printer.output.includes('Printing webhooks sent to http://127.0.0.1:'));
    expect(await printer.stop()).toEqual({ code: 0, signal: null });
  });
});
