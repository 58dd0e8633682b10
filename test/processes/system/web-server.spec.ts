import { execFile, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { connect, createServer, type Server } from 'node:net';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { hashSync } from 'bcryptjs';
import { afterAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

/** Listening, TLS, authentication, log messages and shutdown of the built program. */

const PROGRAM = process.env['TOCSIN_PROGRAM'] ?? fileURLToPath(new URL('../../../bin/tocsin', import.meta.url));
const CONFIG = 'route: { receiver: a }\nreceivers: [{ name: a, webhook_configs: [url: http://a.test] }]\n';
const run = promisify(execFile);

const started = new Started();
afterAll(() => started.stopAll());

function start(directory: TempDirectory, ...flags: string[]): Promise<RunningProcess> {
  return startApp('notifier', 1, directory, flags);
}

async function startApp(
  app: string,
  listeners: number,
  directory: TempDirectory,
  flags: readonly string[],
): Promise<RunningProcess> {
  directory.write('alertmanager.yml', CONFIG);
  const own = ['--web.listen-address=127.0.0.1:0', `--storage.path=${directory.file('data')}`];
  const args = [app, ...own, ...flags];
  return started.add(
    RunningProcess.start({ command: PROGRAM, args, cwd: directory.path, env: { REDIS_URL: '' }, listeners }),
  );
}

async function directory(): Promise<TempDirectory> {
  return started.add(new TempDirectory());
}

describe('start', () => {
  it('logs its address like Alertmanager', async () => {
    const running = await start(await directory());
    await waitFor('the log line about TLS', () => / http2=\S+ address=\S+\n/.test(running.output));
    const lines = running.output.split('\n');
    const at = lines.findIndex((line) => line.includes('Listening on'));
    const [address = ''] = running.addresses;
    expect(address).toMatch(/^127\.0\.0\.1:[1-9]\d*$/);
    expect(lines[at]).toMatch(
      new RegExp(`^time=\\d{4}-\\S+Z level=INFO source=http-server\\.ts:\\d+ msg="Listening on" address=${address}$`),
    );
    expect(lines[at + 1]).toMatch(new RegExp(` msg="TLS is disabled\\." http2=false address=${address}$`));
  });

  it('logs every step, and so does the shutdown', async () => {
    const own = await directory();
    const running = await start(own, '--redis.url=');
    await waitFor('the state', () => running.output.includes('msg="State restored"'));
    await running.stop();
    const lines = running.output.trim().split('\n');
    const messages = lines.map((line) => line.replace(/^time=\S+ level=INFO source=\S+ /, ''));
    const [address] = running.addresses;
    expect(messages).toEqual([
      expect.stringMatching(
        new RegExp(`^msg="Starting Tocsin" version=\\S+ branch=\\S+ revision=\\S+ storagePath=${own.file('data')}$`),
      ),
      `msg="Completed loading of configuration file" file=alertmanager.yml receivers=1 routes=1`,
      `msg="Listening on" address=${address}`,
      `msg="TLS is disabled." http2=false address=${address}`,
      expect.stringMatching(/^msg="Web UI available" url=http:\/\/\S+:\d+$/),
      expect.stringMatching(/^msg="State restored" alerts=0 silences=0 groups=0 durationMs=\d+$/),
      'msg="Shutting down" signal=SIGTERM',
      'msg="Notifier stopped"',
      'msg=Stopped',
    ]);
  });

  it('fails with all errors of an invalid web configuration', async () => {
    const own = await directory();
    const file = own.write('web.yml', 'tls_server_config: { cert_file: nope.pem }\nfoo: 1\n');
    own.write('alertmanager.yml', CONFIG);
    const failed = run(PROGRAM, ['notifier', '--web.listen-address=127.0.0.1:0', `--web.config.file=${file}`], {
      cwd: own.path,
    });
    await expect(failed).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        `\ntocsin: error: ${file}:1:20: missing one of key or key_file\n` +
          `${file}:2:1: unknown field "foo", expected tls_server_config, http_server_config, rate_limit, basic_auth_users\n`,
      ) as string,
    });
  });
});

describe('--web.config.file', () => {
  const authority = new TestAuthority();
  const server = authority.issue('server', 'IP:127.0.0.1');
  afterAll(() => authority.remove());
  const hash = hashSync('secret', 10);
  const file = authority.file('web.yml');
  writeFileSync(
    file,
    `tls_server_config: { cert_file: ${server.certFile}, key_file: ${server.keyFile} }\nbasic_auth_users: { me: ${hash} }\n`,
  );

  it('protects the API with TLS and a password', async () => {
    const own = await directory();
    const running = await start(own, `--web.config.file=${file}`, '--web.route-prefix=/alerts');
    const [address = ''] = running.addresses;
    const status = (auth?: string, path = 'metrics') =>
      new Promise((resolve, reject) => {
        const options = { ca: authority.ca, ...(auth !== undefined && { auth }) };
        request(`https://${address}/alerts/${path}`, options, (response) => resolve(response.statusCode))
          .on('error', reject)
          .end();
      });
    expect(await Promise.all([status(), status('me:wrong'), status('me:secret')])).toEqual([401, 401, 200]);
    expect(await status(undefined, '-/healthy')).toBe(200);
    await expect(fetch(`http://${address}/alerts/-/healthy`)).rejects.toThrow();
    expect(running.output).toContain('msg="Web UI available" url=https://');

    const http = own.write(
      'amtool.yml',
      `tls_config: { ca_file: ${authority.caFile} }\nbasic_auth: { username: me, password: secret }\n`,
    );
    const amtool = (...args: string[]) =>
      run('amtool', [`--alertmanager.url=https://${address}/alerts`, `--http.config.file=${http}`, ...args]);
    await amtool('alert', 'add', 'Secured', 'severity=page');
    expect((await amtool('alert', 'query')).stdout).toContain('Secured');
  });
});

describe('--evaluator.web.config.file', () => {
  it('does not prevent the notifier of the same process from reading rules', async () => {
    const own = await directory();
    const rules = own.write('rules.yml', 'groups: [{ name: nodes, rules: [{ alert: Down, expr: up == 0 }] }]');
    const web = own.write('web.yml', `basic_auth_users: { me: ${hashSync('secret', 4)} }\n`);
    const flags = ['--evaluator.web.listen-address=127.0.0.1:0', `--evaluator.web.config.file=${web}`];
    const running = await startApp('standalone', 2, own, [...flags, `--rule.file=${rules}`]);
    const [notifier = '', evaluator = ''] = running.addresses;
    expect((await fetch(`http://${evaluator}/api/v1/rules`)).status).toBe(401);
    const answer = await waitFor('the rules', async () => {
      const response = await fetch(`http://${notifier}/api/tocsin/v1/rules?exclude_alerts=true`);
      return response.status === 200 ? response.json() : null;
    });
    expect(answer).toMatchObject({
      status: 'success',
      data: { groups: [{ name: 'nodes', rules: [{ name: 'Down' }] }] },
    });
  });
});

describe('shutdown', () => {
  it('does not wait for incomplete requests', async () => {
    const running = await start(await directory());
    const port = Number(running.addresses[0]?.split(':')[1]);
    const begun = [
      '',
      'GET /metr',
      'POST /api/v2/alerts HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n[',
    ];
    for (const text of begun) {
      const socket = connect(port, '127.0.0.1').on('error', () => undefined);
      await new Promise<void>((resolve) => socket.once('connect', resolve));
      socket.write(text);
    }
    // The exit code is not 0 if the shutdown takes longer than 25 s.
    expect(await running.stop(60_000)).toEqual({ code: 0, signal: null });
  });
});

describe('--web.systemd-socket', () => {
  it('listens on the sockets of systemd', async () => {
    const own = await directory();
    own.write('alertmanager.yml', CONFIG);
    const socket = await new Promise<Server>((resolve) => {
      const server = createServer().listen(0, '127.0.0.1', () => resolve(server));
    });
    const { port } = socket.address() as { port: number };
    const { fd } = (socket as unknown as { _handle: { fd: number } })._handle;
    // The shell sets the process ID that the program will have, as systemd does between fork and exec.
    const child = spawn(
      '/bin/sh',
      ['-c', 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$0" notifier --web.systemd-socket --storage.path=data', PROGRAM],
      { cwd: own.path, stdio: ['ignore', 'ignore', 'pipe', fd], env: { ...process.env, REDIS_URL: '' } },
    );
    const ended = new Promise((resolve) => child.once('exit', resolve));
    try {
      await new Promise<void>((resolve, reject) => {
        child.stderr?.setEncoding('utf8').on('data', (text: string) => {
          if (text.includes(`address=127.0.0.1:${port}`)) resolve();
        });
        child.once('exit', () => reject(new Error('it exited immediately')));
      });
      // From here on, only the program listens on this address.
      socket.close();
      expect(await (await fetch(`http://127.0.0.1:${port}/-/healthy`)).text()).toBe('OK');
    } finally {
      child.kill();
      await ended;
    }
  });
});
