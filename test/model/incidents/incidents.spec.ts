import { describe, expect, it } from 'vitest';
import { ALERTS, MINUTE_MS } from '../night/night';
import { NO_FAULTS } from '../world';
import type { Action, Settings } from './days';
import { FAILURES, SERVICES } from './incident-service';
import { checkDays } from './play-days';

const DEFAULTS: Omit<Settings, 'service'> = {
  sendResolved: true,
  onMuted: 'ignore',
  groupWaitMs: MINUTE_MS / 2,
  groupIntervalMs: 5 * MINUTE_MS,
  repeatIntervalMs: 240 * MINUTE_MS,
  muted: [],
  stepAfterMs: null,
};

const fires = (alert: string): Action => ({ kind: 'fires', alert });
const resolves = (alert: string): Action => ({ kind: 'resolves', alert });
const silences = (alert: string): Action => ({ kind: 'silence', alert, forMs: 30 * MINUTE_MS });
const acknowledges = (...alerts: string[]): Action => ({ kind: 'acknowledges', alerts, forMs: null });

type Story = [what: string, actionsByMinute: Record<number, Action[]>, settings?: Partial<Settings>];

const STORIES: Story[] = [
  [
    'was silenced while the others were acknowledged',
    { 0: [fires('db1'), fires('db2')], 2: [silences('db2'), acknowledges('db1')] },
  ],
  [
    'fires a day after it was acknowledged, silenced, and repaired',
    { 0: [fires('db1')], 2: [acknowledges('db1')], 3: [silences('db1'), resolves('db1')], 1_440: [fires('db1')] },
  ],
  [
    'fires a day after it was acknowledged, without send_resolved',
    { 0: [fires('db1')], 2: [acknowledges('db1')], 3: [resolves('db1')], 1_440: [fires('db1')] },
    { sendResolved: false },
  ],
  [
    'waits for its step while an acknowledged alert resolves',
    { 0: [fires('db1'), fires('db2')], 9: [acknowledges(...ALERTS)], 12: [fires('db3'), resolves('db2')] },
    { stepAfterMs: 7 * MINUTE_MS },
  ],
  ...FAILURES.flatMap((behavior): Story[] => {
    const fails: Action = { kind: 'service', behavior, forMs: 7 * MINUTE_MS };
    return [
      [
        `is unacknowledged while the service ${behavior}`,
        { 0: [fires('db1')], 2: [fails, acknowledges('db1')], 3: [{ kind: 'unacknowledges' }] },
      ],
      [
        `resolves and returns while the service ${behavior}`,
        { 0: [fires('db1')], 1: [fails, resolves('db1')], 2: [fires('db1')] },
        { groupIntervalMs: MINUTE_MS },
      ],
    ];
  }),
];

describe('an incident', () => {
  STORIES.forEach(([what, actionsByMinute, changes], seed) => {
    const service = SERVICES[seed % SERVICES.length]!;
    it(`in ${service} is triggered for an alert that ${what}`, async () => {
      const actions = Object.entries(actionsByMinute).flatMap(([minute, some]) =>
        some.map((action) => ({ ...action, atMs: Number(minute) * MINUTE_MS })),
      );
      const settings = { ...DEFAULTS, service, ...changes };
      expect(await checkDays(seed, { seed, settings, faults: NO_FAULTS, actions })).toBeNull();
    });
  });

  it.each([6, 25, 30])('is triggered for every open alert on the random days of seed %i', async (seed) => {
    expect(await checkDays(seed)).toBeNull();
  });
});
