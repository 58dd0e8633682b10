import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { anIntegration } from '../app/testing/a-config';
import type { DeliveryOutcome } from '../receivers/delivery';
import type { Notification } from '../receivers/integration';
import { aRef, FakeTracer } from '../tracing/testing/fake-tracer';
import { TraceCauses } from '../tracing/trace-causes';
import type { Delivery } from './delivery/delivery-report.service';
import type { GroupFlush } from './flush/flush-report.service';
import { AttemptSpans, TracedFlushReports } from './pipeline-spans.service';

const integration = anIntegration();
let tracer: FakeTracer;
let causes: TraceCauses;

beforeEach(() => {
  tracer = new FakeTracer();
  causes = new TraceCauses(tracer);
});

describe('tracing of received alerts', () => {
  it.each([
    ['remembers the request that changed a group', aRef(1), [aRef(1)]],
    ['does not remember a request that is not sampled', aRef(1, false), []],
    ['remembers nothing without a current span', null, []],
  ])('%s', (_, current, expected) => {
    tracer.currentRef = current;
    causes.recordCurrentRequest([{ id: 'g' }]);
    expect(causes.takeRequests('g')).toEqual(expected);
  });
});

describe('TracedFlushReports', () => {
  const clock = new FakeClock();
  const nowMs = clock.nowMs() - 20;
  const reported = vi.fn();
  const flush = {
    group: { id: 'g', key: '{}:{a="b"}', route: { receiver: 'default' } },
    context: {
      nowMs,
      integrations: [integration],
      suppressed: new Map([
        ['f1', { kind: 'silence', ids: ['s'] }],
        ['f2', { kind: 'silence', ids: ['s'] }],
      ]),
    },
    decision: { verdicts: ['first notification'], deliveries: [integration.key] },
  } as unknown as GroupFlush;

  const active = { groups: { members: () => new Set(['f1', 'f2', 'f3']) } };

  const trace = (what: GroupFlush): void =>
    new TracedFlushReports({ flushed: reported } as never, tracer, causes, active as never, clock).flushed(what);

  it('starts a trace with links to its causes and the decisions for the group', () => {
    causes.armed(['g'], aRef(90));
    trace(flush);
    expect(reported).toHaveBeenCalledWith(flush);
    expect(tracer.spans).toMatchObject([
      {
        start: { name: 'dispatch.AggregationGroup.flush', parent: null, links: [aRef(90)], startMs: nowMs },
        attributes: {
          'alerting.aggregation_group.key': '{}:{a="b"}',
          'alerting.alerts.count': 3,
          'alerting.route.receiver.name': 'default',
          'tocsin.muted.silence': 2,
          'tocsin.verdicts': ['default/webhook/0: first notification'],
        },
        endedMs: nowMs + 20,
      },
    ]);
    expect(causes.getFlushSpan('g')).toEqual(aRef(1));
  });

  it('does not remember a flush without notifications', () => {
    trace({ ...flush, decision: { ...flush.decision, deliveries: [] } });
    expect(causes.getFlushSpan('g')).toBeNull();
  });

  it('sets no attributes if the trace is not sampled', () => {
    tracer.isSampled = false;
    trace(flush);
    expect(tracer.spans[0]?.attributes).toEqual({});
    expect(causes.getFlushSpan('g')?.isSampled).toBe(false);
  });

  it('only reports the flush while tracing is off', () => {
    reported.mockClear();
    tracer.isOn = false;
    trace(flush);
    expect([reported.mock.calls.length, tracer.spans.length]).toEqual([1, 0]);
  });
});

describe('AttemptSpans', () => {
  const delivery = { integration, groupId: 'g', pending: { attempts: 2 } } as unknown as Delivery;
  const notification = { groupKey: 'key', reason: 'repeat interval elapsed', alerts: [{}] } as unknown as Notification;
  const attempt = (outcome: DeliveryOutcome) =>
    new AttemptSpans(tracer, causes).trace(delivery, notification, () => Promise.resolve(outcome));

  it('creates a child span of the flush that caused the notification', async () => {
    causes.flushed('g', aRef(9));
    expect(await attempt({ kind: 'delivered' })).toEqual({ kind: 'delivered' });
    expect(tracer.spans).toMatchObject([
      {
        start: { name: 'notify.Integration.Notify', kind: 'client', parent: aRef(9) },
        attributes: {
          'alerting.notify.integration.name': 'webhook',
          'alerting.route.receiver.name': 'default',
          'alerting.aggregation_group.key': 'key',
          'alerting.alerts.count': 1,
          'tocsin.integration': 'default/webhook/0',
          'tocsin.reason': 'repeat interval elapsed',
          'tocsin.attempt': 3,
          'tocsin.outcome': 'delivered',
        },
        failure: null,
      },
    ]);
  });

  it.each([
    ['retryable', true],
    ['rejected', false],
  ] as const)(
    'records a failed attempt (%s), in a new trace if another instance did the flush',
    async (kind, recoverable) => {
      await attempt({ kind, reason: 'serverError', message: 'status 500' });
      expect(tracer.spans).toMatchObject([
        {
          start: { parent: null },
          attributes: { 'tocsin.outcome': kind, 'alerting.notify.error.recoverable': recoverable },
          failure: 'status 500',
        },
      ]);
    },
  );

  it('creates no span while tracing is off', async () => {
    tracer.isOn = false;
    expect(await attempt({ kind: 'delivered' })).toEqual({ kind: 'delivered' });
    expect(tracer.spans).toEqual([]);
  });
});
