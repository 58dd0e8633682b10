import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { type Log, nullLog, stringifyErrors } from '@tocsin/common/log/log';
import { freePort } from '@tocsin/common/testing/free-port';
import { type RunningEvaluator, startEvaluator } from '@tocsin/evaluator/main';
import { DEFAULT_OPTIONS as EVALUATOR_OPTIONS } from '@tocsin/evaluator/testing/default-options';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { type RunningNotifier, startNotifier } from '@tocsin/notifier/main';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import { type Backend, openBackend } from '@tocsin/state/instance/backend';
import { hashSync } from 'bcryptjs';
import { CLIENT_SECRET } from '../../support/openid-provider';
import { TempDirectory } from '../../support/temp-directory';
import { MovableClock } from '../support/movable-clock';

export const CONFIG = `
route: { receiver: team, group_by: [alertname], group_wait: 1ms }
receivers: [{ name: team }]
`;

/** Returns the section `tokens`. Each token is `secret-of-NAME`. */
export function tokens(...names: readonly string[]): string {
  const hash = (name: string) => createHash('sha256').update(`secret-of-${name}`).digest('hex');
  return `tokens: [${names.map((name) => `{ name: ${name}, sha256: ${hash(name)} }`).join(', ')}]\n`;
}

/** A list of values sends the header several times. */
export type Headers = Readonly<Record<string, string | string[]>>;

export const bearer = (name: string): Headers => ({ authorization: `Bearer secret-of-${name}` });
export const password = (user: string, text = 'secret'): Headers => ({
  authorization: `Basic ${btoa(`${user}:${text}`)}`,
});

/** Returns the body of a silence for the next hour. */
export function aSilence(labels: Readonly<Record<string, string>>, changes: object = {}): object {
  return {
    matchers: Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false })),
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'script',
    comment: 'OPS-1',
    ...changes,
  };
}

interface Call {
  readonly headers?: Headers;
  readonly body?: unknown;
  readonly localAddress?: string;
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  json<Value>(): Value;
}

/** Sends a request with the path exactly as it is written, which `fetch` would normalize. */
export async function open(method: string, url: string, { headers = {}, body, localAddress }: Call = {}) {
  const { origin } = new URL(url);
  const type = body === undefined ? {} : { 'content-type': 'application/json' };
  const options = { method, path: url.slice(origin.length), headers: { ...type, ...headers }, localAddress };
  const sent = request(origin, { ...options, agent: false }).end(body === undefined ? undefined : JSON.stringify(body));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return response;
}

/** Sends a request like `open`, and reads the response unless it is an event stream. */
export async function call(method: string, url: string, options: Call = {}): Promise<Reply> {
  const response = await open(method, url, options);
  const { statusCode: status = 0, headers } = response;
  const text = headers['content-type']?.startsWith('text/event-stream') ? '' : await readText(response);
  response.destroy();
  return { status, headers, text, json: <Value>() => JSON.parse(text) as Value };
}

/** Accepts every request. */
const METRICS_STORE: MetricsStore = {
  completeSinceMs: 0,
  retentionMs: Infinity,
  lookbackMs: 300_000,
  lateMs: 0,
  configText: '',
  scrapeFailures: async () => [],
  summarizeTargets: async () => null,
  queryAll: async (expressions) => ({ kind: 'done', value: expressions.map(() => null) }),
  write: async () => ({ kind: 'done', value: new Map() }),
  handle: async ({ path }) => ({ status: path.endsWith('/wipe') ? 202 : 200, headers: {}, body: '{}' }),
  reload: async () => null,
  metrics: async () => '',
};

interface Setup extends Partial<NotifierOptions> {
  readonly config?: string;
  readonly onCall?: string;
  /** Whether there is a web configuration with the users `prometheus` and `ops`. Their password is `secret`. */
  readonly hasUsers?: boolean;
}

/** A notifier and an evaluator in one process, with an access file. */
export class Installation {
  readonly directory = new TempDirectory();
  readonly clock = new MovableClock();
  /** The lines of the log, as `message {fields}`. */
  readonly lines: string[] = [];
  url = '';
  evaluatorUrl = '';
  pushUrl = '';
  private running: { notifier: RunningNotifier; evaluator: RunningEvaluator; backend: Backend } | null = null;

  static async start(access: string, setup: Setup = {}): Promise<Installation> {
    const installation = new Installation();
    await installation.open(access, setup);
    return installation;
  }

  async open(access: string, { config = CONFIG, onCall, hasUsers, ...options }: Setup = {}): Promise<void> {
    const { directory, clock } = this;
    const write: Log['info'] = (message, fields = {}) =>
      void this.lines.push(`${message} ${JSON.stringify(stringifyErrors(fields))}`);
    const log = { ...nullLog, info: write, warn: write, error: write };
    const storagePath = directory.file('data');
    const backend = await openBackend({ redisUrl: null, redisPrefix: '', storagePath, clock, log: nullLog });
    directory.write('client-secret', `${CLIENT_SECRET}\n`);
    const users = `basic_auth_users: { prometheus: '${hashSync('secret', 4)}', ops: '${hashSync('secret', 4)}' }`;
    const shared = {
      backend,
      log,
      accessFile: directory.write('access.yml', access),
      webConfigFile: hasUsers ? directory.write('web.yml', users) : null,
    };
    const notifier = await startNotifier({
      ...DEFAULT_OPTIONS,
      ...shared,
      configFile: directory.write('alertmanager.yml', config),
      onCallFile: onCall === undefined ? null : directory.write('oncall.yml', onCall),
      egress: { refusal: () => null },
      instance: randomUUID(),
      evaluator: () => this.running?.evaluator ?? null,
      ...options,
    });
    const pushes = { host: '127.0.0.1', port: await freePort() };
    const forEvaluator = { notifier, metricsStore: METRICS_STORE, listenForPushes: [pushes] };
    const evaluator = await startEvaluator({ ...EVALUATOR_OPTIONS, ...shared, ...forEvaluator });
    this.running = { notifier, evaluator, backend };
    this.url = notifier.url;
    this.evaluatorUrl = evaluator.url;
    this.pushUrl = `http://127.0.0.1:${pushes.port}`;
  }

  /** Sends a request to the notifier. */
  call(method: string, path: string, headers: Headers = {}, body?: unknown): Promise<Reply> {
    return call(method, this.url + path, { headers, body });
  }

  /** Replaces the access file, and reloads the notifier. */
  async reload(access: string) {
    this.directory.write('access.yml', access);
    return this.running?.notifier.reload();
  }

  /** Stops the servers. `open` continues with their state. */
  async halt(): Promise<void> {
    await this.running?.evaluator.stop();
    await this.running?.notifier.stop();
    await this.running?.backend.close();
    this.running = null;
  }

  async stop(): Promise<void> {
    await this.halt();
    await this.directory.stop();
  }
}
