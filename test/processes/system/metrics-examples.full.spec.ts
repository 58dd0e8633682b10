import { cpSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { missingPrograms } from '../../support/missing-programs';
import { PYTHON_ENV } from '../../support/package-files';
import { getPort } from '../../support/get-port';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

/** Runs the commands in the README of each directory of `examples/metrics`. Its queries must find the new metrics. */

const EXAMPLES = fileURLToPath(new URL('../../../examples/metrics', import.meta.url));

interface Example {
  /** Programs without which it is skipped. Default none. */
  readonly needs?: readonly string[];
  /** Why it is always skipped. Default: it is not. */
  readonly untested?: string;
  /** The responses of exporters and other servers, by port and path. */
  readonly pages?: Readonly<Record<number, Readonly<Record<string, string>>>>;
}

const examples: Readonly<Record<string, Example>> = {
  'push-curl': {},
  'push-node': {},
  'push-python': {},
  'push-go': { needs: ['go'] },
  'push-java': { needs: ['java', 'mvn'] },
  'remote-write': {},
  scrape: { pages: { 9100: { '/metrics': 'node_load1 0.5\n' }, 9117: { '/metrics': 'apache_up 1\n' } } },
  nacos: {
    // Micrometer writes a comma behind the last label.
    pages: { 8848: { '/nacos/actuator/prometheus': 'nacos_monitor{module="naming",name="avgPushCost",} 12.0\n' } },
  },
  'nacos-discovery': {
    pages: {
      8848: {
        '/nacos/prometheus': '[{"targets":["localhost:7001"],"labels":{"__meta_clusterName":"DEFAULT"}}]',
      },
      7001: { '/metrics': 'requests_total 3\n' },
    },
  },
  federation: {
    pages: { 9090: { '/federate': 'prometheus_build_info{job="prometheus",instance="p:9090"} 1 TIME\n' } },
  },
  // `remote-write-receiver.timed.spec.ts` has a test with its requests.
  ilogtail: { untested: 'there is no package of iLogtail' },
};

/** Options that make programs of a README listen on the port that the test has chosen for them. */
const LISTEN_ON: Readonly<Record<string, (port: string) => string>> = {
  prometheus: (port) => `--web.listen-address=127.0.0.1:${port}`,
  vmagent: (port) => `-httpListenAddr=127.0.0.1:${port}`,
};

const started = new Started();
afterEach(() => started.stopAll());

describe('examples of metrics', () => {
  it('are all known', () => {
    const directories = readdirSync(EXAMPLES).filter((name) => statSync(join(EXAMPLES, name)).isDirectory());
    expect(directories).toEqual(Object.keys(examples).sort());
  });

  const all = Object.entries(examples).map(([name, example]) => ({
    name,
    ...example,
    missing: example.untested ? ` (skipped: ${example.untested})` : missingPrograms(...(example.needs ?? [])),
  }));
  const runnable = all.filter(({ missing }) => missing === '');
  for (const { name, missing } of all) if (missing !== '') it.skip(`${name}${missing}`);

  it.each(runnable)('$name', async ({ name, pages = {} }) => {
    const directory = await started.add(new TempDirectory());
    cpSync(join(EXAMPLES, name), directory.path, { recursive: true });
    symlinkSync(fileURLToPath(new URL('../../../node_modules', import.meta.url)), directory.file('node_modules'));
    const ports = new Map<number, number>();
    for (const [port, responses] of Object.entries(pages)) ports.set(Number(port), await serve(responses, ports));
    const blocks = [...readFileSync(directory.file('README.md'), 'utf8').matchAll(/^```sh\n(.*?)^```/gms)].map(
      ([, block = '']) => block,
    );
    const hasConfig = blocks.some((block) => block.startsWith('npm start'));
    if (hasConfig) replacePorts(directory.path, ports);
    const tocsin = await started.add(
      startStandalone({
        config: 'route: { receiver: none }\nreceivers: [{ name: none }]\n',
        flags: hasConfig ? [`--evaluator.config.file=${directory.file('prometheus.yml')}`] : [],
      }),
    );
    ports.set(8880, Number(new URL(tocsin.evaluatorUrl).port));
    ports.set(9090, ports.get(9090) ?? (await freePort()));
    replacePorts(directory.path, ports);

    for (const block of blocks.filter((text) => !text.startsWith('npm start'))) {
      const commands = withPorts(block, ports);
      const [program = ''] = commands.split(' ', 1);
      const listen = LISTEN_ON[program];
      if (listen !== undefined) await runServer(commands, listen(String(ports.get(9090))), directory);
      else await runCommands(commands, directory.path);
    }
  });
});

async function serve(responses: Readonly<Record<string, string>>, ports: ReadonlyMap<number, number>): Promise<number> {
  const server = createServer(({ url = '' }, response) => {
    const answer = responses[url.replace(/\?.*/, '')];
    const type = answer?.startsWith('[') ? 'application/json' : 'text/plain; version=0.0.4';
    const text = withPorts(answer ?? '', ports).replace('TIME', String(Date.now()));
    response.writeHead(answer === undefined ? 404 : 200, { 'content-type': type }).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  await started.add({ stop: async () => void server.close() });
  return getPort(server.address());
}

/** Replaces `localhost:PORT`. */
function withPorts(text: string, ports: ReadonlyMap<number, number>): string {
  return text.replace(/localhost:(\d+)/g, (_, port: string) => `127.0.0.1:${ports.get(Number(port)) ?? port}`);
}

function replacePorts(directory: string, ports: ReadonlyMap<number, number>): void {
  for (const name of readdirSync(directory).filter((file) => /\.ya?ml$/.test(file))) {
    const file = join(directory, name);
    writeFileSync(file, withPorts(readFileSync(file, 'utf8'), ports));
  }
}

async function runServer(commands: string, listen: string, directory: TempDirectory): Promise<void> {
  const command = `exec ${commands.trim().replaceAll('/tmp/', `${directory.path}/`)} ${listen}`;
  await started.add(await RunningProcess.spawn({ command: 'bash', args: ['-c', command], cwd: directory.path }));
}

/** Queries are repeated until they find something. */
async function runCommands(commands: string, directory: string): Promise<void> {
  const queries = commands.split('\n').filter((line) => /^curl .*(\/query\?|\/federate)/.test(line));
  const others = commands.split('\n').filter((line) => !queries.includes(line));
  if (others.some((line) => line !== '')) expect(await output(others.join('\n'), directory)).toMatchObject({ code: 0 });
  for (const query of queries) {
    let last = '';
    await waitFor(
      () => `a result of ${query}\n${last}`,
      async () => {
        last = (await output(query, directory)).text;
        return /"result":\[\{|^[a-z]\w*\{/m.test(last);
      },
      { limitMs: 60_000, everyMs: 500 },
    );
  }
}

async function output(commands: string, directory: string): Promise<{ code: number | null; text: string }> {
  const shell = await RunningProcess.spawn({
    command: 'bash',
    args: ['-ec', commands],
    cwd: directory,
    env: PYTHON_ENV,
  });
  const { code } = await shell.exited;
  return { code, text: shell.output };
}
