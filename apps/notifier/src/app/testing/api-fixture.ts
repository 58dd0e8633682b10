import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { getConfiguredRouteLabels, type RouteLabelRenderer } from '../../dispatch/groups';
import { buildRouteTree, type RouteSpec } from '../../routing/route';
import { FakeAlertStore } from '../../storage/alerts/fake-alert-store';
import type { Suppression } from '../../suppression/suppression';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import { SILENCES } from '../../suppression/silences/silence-store';
import { API_BASE } from '../../web/server/api-base';
import { aNotifierConfig, aRoute } from './a-config';
import { ApiV2Module } from './api-v2.module';
import { NO_SUPPRESSION } from './no-suppression';

function byAlertname(overrides: Partial<RouteSpec>): RouteSpec {
  return aRoute({ groupBy: ['alertname'], ...overrides });
}

function equals(name: string, value: string) {
  const created = createMatcher(name, '=', value);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
}

const routes = buildRouteTree(
  byAlertname({
    children: [
      byAlertname({
        receiver: 'team',
        matchers: [equals('severity', 'critical')],
        continue: true,
        labels: { 'tier<': '1' },
      }),
      aRoute({
        receiver: 'crit<1>',
        matchers: [equals('severity', 'critical')],
        groupBy: [],
        labels: { who: '{{ .Receiver }}' },
      }),
    ],
  }),
);

const receivers = ['default', 'team', 'crit<1>', 'unused'].map((name) => ({
  name,
  labels: name === 'team' ? { name, owner: 'a&b' } : { name },
  integrations: [],
  templateLanguage: 'go' as const,
}));

const build = {
  version: '1.2.3',
  revision: 'abc',
  branch: 'main',
  buildUser: 'me',
  buildDate: '20260101',
  runtime: 'node20',
  platform: 'linux',
  arch: 'x64',
};

/** Serves API v2 on a free port, with all state in memory. */
export class ApiFixture {
  readonly clock = new FakeClock();
  readonly alertStore = new FakeAlertStore();
  readonly silenceStore = new DiskRowStore(SILENCES, new MemoryStore());
  /** Arguments of calls to the metrics. */
  readonly counted: unknown[] = [];
  readonly warnings: unknown[] = [];
  /** Replaces functions of `NO_SUPPRESSION`. */
  suppression: Partial<Suppression> = {};
  routeLabelsOf: RouteLabelRenderer = getConfiguredRouteLabels;
  instances: { name: string; address: string }[] | null = null;
  url = '';
  private server!: HttpServer;

  static async start(): Promise<ApiFixture> {
    const fixture = new ApiFixture();
    const log: Log = { ...nullLog, warn: (message, fields) => void fixture.warnings.push([message, fields]) };
    fixture.server = await HttpServer.create({ module: fixture.module(log), log, jsonBase: API_BASE });
    const { port } = await fixture.server.listen({ host: '127.0.0.1', port: 0 });
    fixture.url = `http://127.0.0.1:${port}`;
    return fixture;
  }

  stop(): Promise<void> {
    return this.server.close();
  }

  async call(method: string, path: string, body?: string) {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(this.url + path, { method, ...(body === undefined ? {} : { headers, body }) });
    return { status: response.status, type: response.headers.get('content-type'), text: await response.text() };
  }

  get(path: string) {
    return this.call('GET', path);
  }

  /** Sends `POST /api/v2/alerts`. `alerts`: a value for JSON, or the text of the body. */
  post(alerts: unknown) {
    return this.call('POST', '/api/v2/alerts', typeof alerts === 'string' ? alerts : JSON.stringify(alerts));
  }

  /** `alertname` of the alerts or groups in a response. */
  async names(path: string): Promise<string[]> {
    const { text } = await this.get(path);
    return (JSON.parse(text) as { labels: Labels }[]).map(({ labels }) => labels['alertname'] ?? '').sort();
  }

  private module(log: Log) {
    const config = aNotifierConfig({
      routes,
      receivers,
      printed: async () => 'route: {}\n',
      original: async () => 'route: {}\n',
    });
    return ApiV2Module.forRoot({
      clock: this.clock,
      log,
      config,
      alertStore: this.alertStore,
      silenceStore: this.silenceStore,
      rejectedAlerts: { report: (rejection) => void this.warnings.push(rejection) },
      suppression: { at: () => ({ ...NO_SUPPRESSION, ...this.suppression }) },
      metrics: {
        alertsReceived: (intake, received) => void this.counted.push([intake, received]),
        alertsInvalid: (intake, count) => void this.counted.push([intake, count]),
      },
      build,
      startedAtMs: Date.UTC(2025, 11, 31),
      instances: () => {
        const live = this.instances ?? [];
        const [self] = live;
        return self === undefined ? null : { self, live: () => live };
      },
      routeLabelsOf: (...args) => this.routeLabelsOf(...args),
    });
  }
}
