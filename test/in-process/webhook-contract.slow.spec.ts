import { readFileSync } from 'node:fs';
import { Webhook } from 'standardwebhooks';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import OPENAPI_FILE from '../../docs/schemas/openapi.json';
import { listSchemaErrors } from '../support/openapi/schema-errors';
import { Started } from '../support/started';
import { SIGNING_SECRET } from '../support/webhook-sink';
import { SignedRun } from './support/signed-run';

const started = new Started();
afterEach(() => started.stopAll());

const { webhooks, components } = OPENAPI_FILE;
const { schema } = webhooks.notification.post.requestBody.content['application/json'];

describe('the OpenAPI description of webhooks', () => {
  it('fits the real bodies of every reason, and has no field or reason that they lack', async () => {
    const run = await SignedRun.start(started);
    await run.causeEveryReason();

    const bodies = run.peer.requests.map(({ body }) => JSON.parse(body) as { notification_reason: string });
    expect(bodies.flatMap((body) => listSchemaErrors(schema, body))).toEqual([]);
    const reasons = bodies.map((body) => body.notification_reason.replace(/^muted by .*/, 'muted by'));
    const described = components.schemas.NotificationReason.anyOf.flatMap((member) => member.enum ?? 'muted by');
    expect(new Set(reasons)).toEqual(new Set(described));
    expect(new Set(bodies.flatMap(Object.keys))).toEqual(
      new Set(Object.keys(components.schemas.WebhookMessage.properties)),
    );
  });

  it('fits the example in the guide, but not an unknown reason', () => {
    const guide = readFileSync(new URL('../../docs/webhooks.md', import.meta.url), 'utf8');
    const example = JSON.parse(/```json\n([^`]*)/.exec(guide)![1]!) as object;
    expect(listSchemaErrors(schema, example)).toEqual([]);
    expect(listSchemaErrors(schema, { ...example, notification_reason: 'unknown' })).not.toEqual([]);
  });

  it('is served by the notifier', async () => {
    const { notifier } = await SignedRun.start(started);
    expect(await notifier.request('GET', '/api/tocsin/v1/openapi.json')).toEqual(OPENAPI_FILE);
  });
});

describe('the retries of a signed webhook', () => {
  it('keep their ID while the alert is sent again, until the next flush replaces the notification', async () => {
    const run = await SignedRun.start(started);
    const countIds = () => new Set(run.peer.requests.map(({ headers }) => headers['webhook-id'])).size;
    run.status = 503;
    for (let minute = 0; minute < 4; minute++) {
      await run.post('a', 240_000);
      await run.notifier.pass(60_000);
    }
    expect(run.peer.requests.length).toBeGreaterThan(4);
    expect(countIds()).toBe(1);
    await run.notifier.pass(120_000);
    expect(countIds()).toBe(2);
  });

  it('verify however late they are, and keep their ID through restarts and reloads until the body changes', async () => {
    const withLink = { payload: { link: '{{ .AcknowledgeURL }}' } };
    const run = await SignedRun.start(started, withLink);
    const { notifier, peer } = run;
    run.status = 503;
    await notifier.fire(['a', 'b']);
    const changes = [
      () => notifier.pass(30_000),
      () => notifier.halt().then(() => notifier.start()),
      () => notifier.reload(run.configWith({ ...withLink, timeout: '9s' })),
      () => notifier.reload(run.configWith({ payload: { text: '{{ .Status }}' } })),
      () => notifier.reload(run.configWith({})),
      () => notifier.reload(run.configWith({ max_alerts: 1 })),
      () => run.post('a', 3_600_000, { summary: 'changed' }),
    ];
    const idCounts: number[] = [];
    for (const change of changes) {
      await change();
      const attempts = peer.requests.length;
      for (let seconds = 0; seconds < 300 && peer.requests.length === attempts; seconds++) await notifier.pass(1_000);
      idCounts.push(new Set(peer.requests.map(({ headers }) => headers['webhook-id'])).size);
    }

    expect(peer.requests[0]?.body).toContain('http://tocsin.test/a/');
    expect(idCounts).toEqual([1, 1, 1, 2, 3, 4, 5]);
    expect(new Set(peer.requests.map(({ headers, body }) => `${headers['webhook-id']} ${body}`)).size).toBe(5);
    const verifier = new Webhook(SIGNING_SECRET);
    const now = vi.spyOn(Date, 'now');
    onTestFinished(() => now.mockRestore());
    for (const [index, { body, headers }] of peer.requests.entries()) {
      now.mockReturnValue(run.arrivalTimesMs[index]!);
      verifier.verify(body, headers as Record<string, string>);
      expect(Number(headers['webhook-timestamp'])).toBe(Math.floor(Date.now() / 1_000));
    }
  });
});
