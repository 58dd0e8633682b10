import type { HttpResult } from '@tocsin/http/client/http-result';
import { anIntegration } from '@tocsin/notifier/app/testing/a-config';
import { loadConfig } from '@tocsin/notifier/config/config.loader';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { buildIntegration } from '@tocsin/notifier/receivers/configured.integration';
import type { Integration } from '@tocsin/notifier/receivers/integration';
import { importSender } from '@tocsin/notifier/receivers/integration-kinds';
import type { Attempt, HttpAttempt, SendHttp } from '@tocsin/notifier/receivers/sending/sender';
import { TempDirectory } from '../../support/temp-directory';
import { ModelCluster } from '../night/model-cluster';
import { OWN, START_MS } from '../night/night';
import { clockTime } from '../night/story';
import type { SimulatedProcess } from '../world';
import { type Days, INHIBITED, INHIBITOR, type Settings } from './days';
import { type Behavior, IncidentService } from './incident-service';

/** The receiver that the last step of the escalation policy pages. */
const SECOND_TEAM = 'platform';

/** Notifiers whose real integrations send their requests to `IncidentService`s instead of the network. */
export class IncidentCluster extends ModelCluster {
  /** The service of the route's receiver. */
  readonly own: IncidentService;
  /** The service that the escalation policy pages. */
  readonly escalated: IncidentService;
  private failure: { readonly behavior: Behavior; readonly untilMs: number } | null = null;

  private constructor(
    { seed, settings }: Days,
    config: NotifierConfig,
    private readonly send: SendHttp<never>,
  ) {
    super(seed, config);
    this.own = new IncidentService(settings.service, OWN);
    this.escalated = new IncidentService(settings.service, SECOND_TEAM);
  }

  static async create(days: Days): Promise<IncidentCluster> {
    const { send } = (await importSender(days.settings.service)) as { send: SendHttp<never> };
    return new IncidentCluster(days, await loadSettings(days.settings), send);
  }

  /** Lets the requests to both services fail for a while. */
  failRequests(behavior: Behavior, forMs: number): void {
    this.failure = { behavior, untilMs: this.world.nowMs + forMs };
  }

  protected createIntegrations(process: SimulatedProcess): Integration[] {
    const services = [this.own, this.escalated].map((service) => this.connect(process, service));
    return [...services, anIntegration({ receiver: 'alice', kind: 'ntfy' })];
  }

  private connect(process: SimulatedProcess, service: IncidentService): Integration {
    const { config, send } = this;
    const configured = config.receivers.find(({ name }) => name === service.team)!.integrations[0]!;
    const request: HttpAttempt['request'] = async (_method, url, options) => {
      await this.world.gate(process, `sending to ${service.team}`, 'send');
      const result = this.respond(service, url, options?.body as string);
      await this.world.gate(process, `response of ${service.team}`, 'send');
      return result;
    };
    class Sender {
      send = (attempt: Attempt) =>
        send(configured.config as never, { ...attempt, request, nowMs: () => process.nowMs() });
      close = async () => {};
    }
    const context = {
      templates: config.templates.go,
      externalUrl: () => 'http://tocsin',
      userAgent: '',
      clock: process,
      environment: {},
    };
    return buildIntegration(service.team, configured, context, { Sender });
  }

  private respond(service: IncidentService, url: string, body: string): HttpResult {
    const { world, failure } = this;
    const remainingMs = (failure?.untilMs ?? 0) - world.nowMs;
    const behavior = remainingMs > 0 ? failure?.behavior : undefined;
    if (behavior === 'is unavailable') return toResponse(503);
    // This can stop a reopening between its two requests.
    if (behavior === 'rejects half of the requests' && world.chance(500)) return toResponse(400);
    if (behavior === 'rejects requests') return toResponse(400);
    service.receive(url, body, world.nowMs - START_MS);
    if (behavior === 'loses responses') return { kind: 'error', code: 'network', message: 'reset', isSent: true };
    if (behavior === 'responds after the notifiers have crashed') this.blackOut(remainingMs);
    return toResponse(behavior === 'has a gateway that times out' ? 504 : 202);
  }
}

function toResponse(status: number): HttpResult {
  return { kind: 'response', status, headers: {}, body: '{}', truncated: false };
}

const KEYS = {
  pagerduty: { routing_key: 'key' },
  opsgenie: { api_key: 'key' },
  victorops: { api_key: 'key', routing_key: 'team' },
};

async function loadSettings(settings: Settings): Promise<NotifierConfig> {
  const directory = new TempDirectory();
  directory.write('alertmanager.yml', JSON.stringify(toMainFile(settings)));
  directory.write('oncall.yml', JSON.stringify(toOnCallFile(settings)));
  const options = { matcherMode: 'fallback', onCallFile: directory.file('oncall.yml') } as const;
  const loaded = await loadConfig(directory.file('alertmanager.yml'), options).finally(() => directory.stop());
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
  return loaded.config;
}

function toMainFile(settings: Settings): object {
  const { service, sendResolved, muted } = settings;
  const integrations = { [`${service}_configs`]: [{ ...KEYS[service], send_resolved: sendResolved }] };
  const toMinute = (ms: number): string => clockTime(ms).slice(0, 'hh:mm'.length);
  const intervals = muted.map(({ fromMs, toMs }) => ({
    times: [{ start_time: toMinute(fromMs), end_time: toMinute(toMs) }],
  }));
  const route = {
    matchers: [`alertname!=${INHIBITOR}`],
    receiver: OWN,
    group_wait: `${settings.groupWaitMs}ms`,
    group_interval: `${settings.groupIntervalMs}ms`,
    repeat_interval: `${settings.repeatIntervalMs}ms`,
    on_muted: settings.onMuted,
    mute_time_intervals: ['breaks'],
  };
  return {
    route: { receiver: 'none', routes: [route] },
    time_intervals: [{ name: 'breaks', time_intervals: intervals }],
    inhibit_rules: [
      { source_matchers: [`alertname=${INHIBITOR}`], target_matchers: [`alertname=~"${INHIBITED.join('|')}"`] },
    ],
    receivers: [{ name: 'none' }, { name: OWN, ...integrations }, { name: SECOND_TEAM, ...integrations }],
  };
}

function toOnCallFile({ stepAfterMs }: Settings): object {
  const people = { alice: { contacts: [{ ntfy: 'alice-topic' }] } };
  if (stepAfterMs === null) return { people };
  const last = { after: `${stepAfterMs}ms`, notify: [{ receiver: SECOND_TEAM }] };
  const steps = stepAfterMs === 0 ? [last] : [{ notify: [{ person: 'alice' }] }, last];
  return { people, escalation_policies: { [OWN]: { steps } } };
}
