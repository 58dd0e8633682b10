import { sleep } from '../../support/wait-for';
import { type Infrastructure, type Layout } from './infrastructure';
import { RULE_INTERVAL_MS } from './workload';

/** One fault, and what Tocsin promises during it. */
export interface Scenario extends Layout {
  readonly name: string;
  readonly title: string;
  /** How much later than a healthy system the cluster may notify. */
  readonly allowedDelayMs: number;
  /** The peers don't use Redis, so they skip these faults. */
  readonly isRedisFault?: true;
  inject(infrastructure: Infrastructure): void | Promise<void>;
}

/** The defaults of `--datasource.timeout` and `--redis.outage-grace`. */
const QUERY_TIMEOUT_MS = 30_000;
const OUTAGE_GRACE_MS = 30_000;

const HEALTHY_DELAY_MS = 5_000;
const NOTIFIER_DELAY_MS = 20_000;
const EVALUATOR_DELAY_MS = RULE_INTERVAL_MS + QUERY_TIMEOUT_MS;
const REDIS_DELAY_MS = OUTAGE_GRACE_MS + 20_000;

/** A failing Redis recovers, so that the run includes the merge. A broken replica doesn't, as that would hide losses. */
const REDIS_FAULT_MS = 120_000;

const REVOKED = { kind: 'status', status: 403 } as const;

export const SCENARIOS: readonly Scenario[] = [
  { name: 'none', title: 'No fault', allowedDelayMs: HEALTHY_DELAY_MS, inject: () => {} },
  {
    name: 'queries-rejected',
    title: "One evaluator's connections to the datasource are rejected",
    allowedDelayMs: EVALUATOR_DELAY_MS,
    inject: ({ zones }) => zones[0].metricsLink.reject(),
  },
  {
    name: 'queries-dropped',
    title: "One evaluator's queries are silently dropped",
    allowedDelayMs: EVALUATOR_DELAY_MS,
    inject: ({ zones }) => zones[0].metricsLink.drop(),
  },
  {
    name: 'scrapes-dropped',
    title: "One `tocsin standalone` or Prometheus can't scrape",
    allowedDelayMs: EVALUATOR_DELAY_MS,
    isStandalone: true,
    inject: ({ zones }) => zones[0].metricsLink.drop(),
  },
  {
    name: 'revoked-secret',
    title: 'One notifier has a revoked secret',
    allowedDelayMs: NOTIFIER_DELAY_MS,
    inject: ({ zones }) => zones[0].receiver.behave(REVOKED),
  },
  {
    name: 'hanging',
    title: "One notifier's requests hang",
    allowedDelayMs: NOTIFIER_DELAY_MS,
    inject: ({ zones }) => zones[0].receiverLink.drop(),
  },
  {
    name: 'two-of-three',
    title: 'Of three notifiers, one hangs and one has a revoked secret',
    allowedDelayMs: 2 * NOTIFIER_DELAY_MS,
    hasThirdZone: true,
    async inject({ zones }) {
      zones[0].receiverLink.drop();
      await zones[1].receiver.behave(REVOKED);
    },
  },
  {
    name: 'slow-receiver',
    title: 'The receiver always takes 20 s to respond',
    allowedDelayMs: NOTIFIER_DELAY_MS,
    // A request times out after `group_interval`, so none could succeed with the usual ten seconds.
    shortGroupInterval: '30s',
    async inject({ zones }) {
      for (const { receiver } of zones) await receiver.behave({ kind: 'accept', delayMs: 20_000 });
    },
  },
  {
    name: 'redis-restart',
    title: 'Redis restarts, which takes 7 s',
    allowedDelayMs: REDIS_DELAY_MS,
    isRedisFault: true,
    inject: ({ redis }) => redis.restart(7_000),
  },
  {
    name: 'redis-flapping',
    title: 'Redis is unreachable for 8 of every 10 s',
    allowedDelayMs: REDIS_DELAY_MS,
    isRedisFault: true,
    inject: ({ zones }) =>
      repeatDuringFault(async () => {
        for (const { redisLink } of zones) redisLink.drop();
        await sleep(8_000);
        for (const { redisLink } of zones) redisLink.pass();
        await sleep(2_000);
      }),
  },
  {
    name: 'redis-full',
    title: 'Redis grows into `maxmemory`',
    allowedDelayMs: REDIS_DELAY_MS,
    isRedisFault: true,
    async inject({ redis }) {
      await redis.setMaxMemory((await redis.readUsedBytes()) + 100_000);
      await sleep(REDIS_FAULT_MS);
      await redis.setMaxMemory(0);
      if (!(await redis.hasRunOutOfMemory())) throw new Error('Redis never reached maxmemory');
    },
  },
  {
    name: 'redis-hovering',
    title: 'Redis is at `maxmemory` for 1.5 of every 3.5 s',
    allowedDelayMs: REDIS_DELAY_MS,
    isRedisFault: true,
    inject: ({ redis }) =>
      repeatDuringFault(async () => {
        await redis.setMaxMemory(1);
        await sleep(1_500);
        await redis.setMaxMemory(0);
        await sleep(2_000);
      }),
  },
  {
    name: 'redis-slow',
    title: 'A round trip to Redis takes 100 ms',
    allowedDelayMs: HEALTHY_DELAY_MS,
    isRedisFault: true,
    inject({ zones }) {
      for (const { redisLink } of zones) redisLink.pass(50);
    },
  },
  {
    name: 'redis-split',
    title: "One evaluator and one notifier can't reach Redis",
    allowedDelayMs: REDIS_DELAY_MS,
    isRedisFault: true,
    async inject({ zones }) {
      zones[0].redisLink.drop();
      await sleep(REDIS_FAULT_MS);
      zones[0].redisLink.pass();
    },
  },
];

async function repeatDuringFault(cycle: () => Promise<void>): Promise<void> {
  const endsAtMs = performance.now() + REDIS_FAULT_MS;
  while (performance.now() < endsAtMs) await cycle();
}
