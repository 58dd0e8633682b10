import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { anIntegration, aNotifierConfig, aRoute } from '@tocsin/notifier/app/testing/a-config';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { toLinePartition } from '@tocsin/notifier/dispatch/delivery/calls/phone-line.task';
import { DEFAULT_LIMITS } from '@tocsin/notifier/receivers/delivery';
import type { Integration } from '@tocsin/notifier/receivers/integration';
import { buildRouteTree } from '@tocsin/notifier/routing/route';
import type { DueQueue } from '@tocsin/state/due-queue/due-queue';
import { STEADY_MS } from '@tocsin/state/redis/grace-period';
import type { PortCall } from '../ports';
import type { SimulatedProcess } from '../world';
import { failRequest } from './broken-notifier';
import { Contacts } from './contacts';
import { isPhone } from './delays-and-reassignments';
import { ModelCluster } from './model-cluster';
import {
  CALL_INTERVAL_MS,
  type Night,
  type NightRoute,
  OWN,
  PEOPLE,
  ROUTES,
  SECOND_MS,
  type Sent,
  START_MS,
} from './night';
import { toEscalationPolicy, toSchedule } from './policy';

/** A call that a notifier has counted toward a phone's limit in the shared state, which it does before placing it. */
export type CountedCall = Pick<Sent, 'contact' | 'notifier' | 'atMs'>;

/** Returns what distinguishes the phones of a night from its other contact methods. */
export const toPhoneTraits = ({ callIntervalMs = CALL_INTERVAL_MS }: Night) => ({
  takesOnlyPages: true as const,
  ignoresAcknowledgements: true as const,
  sendResolved: false,
  limits: { ...DEFAULT_LIMITS, rate: { perSecond: SECOND_MS / callIntervalMs, burst: 1 } },
});

/** The notifiers of a night, with its configuration and its people's contact methods. */
export class NightCluster extends ModelCluster {
  readonly contacts = new Contacts(this.world, this.withoutState);
  readonly countedCalls: CountedCall[] = [];

  constructor(
    private readonly night: Night,
    public inFile: NightFile = { policy: 0, route: night.route ?? 'original' },
  ) {
    super(night.seed, buildConfig(night, inFile));
  }

  /** In outage mode, a request that only the broken notifier knows of can't page anyone until Redis is back. */
  allowForLocalRequest(servedBy: string | undefined): void {
    const { night, world } = this;
    if (night.brokenNotifier === undefined || servedBy !== this.notifiers[night.brokenNotifier.index]?.process.name)
      return;
    this.disturb(world.unavailableUntilMs + STEADY_MS - world.nowMs, 'only the broken notifier knows of this');
  }

  /** Changes the file, and reloads it. */
  edit(change: Partial<NightFile>): void {
    this.inFile = { ...this.inFile, ...change };
    this.reload(buildConfig(this.night, this.inFile));
  }

  protected createIntegrations(process: SimulatedProcess, index: number): Integration[] {
    const { night } = this;
    return night.contacts.map((key) => {
      const [receiver = '', kind = ''] = key.split('/');
      return anIntegration({
        receiver,
        kind,
        afterMs: night.delays?.[key],
        ...(isPhone(key) && toPhoneTraits(night)),
        notify: (notification, signal) =>
          night.brokenNotifier?.index === index
            ? failRequest(night.brokenNotifier, signal, (forMs) => this.disturb(forMs, `${process.name} fails to send`))
            : this.contacts.notify(process, key, notification, signal),
      });
    });
  }

  protected override onPortCall({ process, who, method, args }: PortCall): void {
    if (who !== 'deliveries' || method !== 'complete') return;
    const [[completion]] = args as Parameters<DueQueue['complete']>;
    const contact = this.night.contacts.find((key) => toLinePartition(key) === completion?.claim.partition);
    if (contact) this.countedCalls.push({ contact, notifier: process.name, atMs: this.world.nowMs - START_MS });
  }
}

/** What the configuration files say. */
interface NightFile {
  /** Index in `policies`, or null for no policy. */
  readonly policy: number | null;
  readonly route: NightRoute;
}

function buildConfig({ policies, schedules, groupIntervalMs }: Night, { policy, route }: NightFile): NotifierConfig {
  const built = new Map(Object.entries(schedules).map(([name, shifts]) => [name, toSchedule(name, shifts)]));
  const created = createMatcher('alertname', '!=', route === 'another matcher' ? 'none' : '');
  if (!created.ok) throw new Error(created.error);
  const groupBy = route === 'another group_by' ? ['alertname'] : [];
  const child = aRoute({ receiver: OWN, groupIntervalMs, matchers: [created.matcher], groupBy });
  return aNotifierConfig({
    hash: (policy ?? policies.length) * ROUTES.length + ROUTES.indexOf(route),
    routes: buildRouteTree(aRoute({ receiver: OWN, groupIntervalMs, children: [child] })),
    people: [...PEOPLE],
    schedules: [...built.values()],
    escalationPolicies: new Map(policy === null ? [] : [[OWN, toEscalationPolicy(policies[policy]!, built)]]),
  });
}
