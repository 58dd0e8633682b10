import type { FailedNotificationDetail, FailedNotifications } from '@tocsin/api/receivers';
import { getMessageId, type TimelinePage } from '@tocsin/api/timeline';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { SIGNING_SECRET } from '../support/webhook-sink';
import { apiLeaks } from './support/leaks';
import { SignedRun } from './support/signed-run';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

const started = new Started();
afterEach(() => started.stopAll());

/** Sends the alert `a` to a webhook that responds with `status`. */
async function start(status: number, settings: object = {}, annotations = {}) {
  const run = await SignedRun.start(started, settings);
  const { notifier, peer } = run;
  run.status = status;
  await run.post('a', HOUR_MS, annotations);
  await notifier.pass(5_000);
  const get = async <Body>(path: string) => (await notifier.request('GET', `/api/tocsin/v1/${path}`)) as Body;
  const readFailure = async () => {
    const { failedNotifications } = await get<FailedNotifications>('failed-notifications');
    return get<FailedNotificationDetail>(`failed-notifications/${failedNotifications[0]?.id}`);
  };
  const cli = (...args: string[]) => tocsin(...args, `--notifier.url=${notifier.url}`);
  const listRows = () => [...notifier.store.textTable('rows:failed-requests').entries()];
  return { run, notifier, peer, get, readFailure, cli, listRows };
}

describe('a request that a webhook did not accept', () => {
  it.each([
    ['is rejected', 400, 0],
    ['is retried until a new message replaces it', 500, 5 * MINUTE_MS],
  ])('is shown exactly as it was sent, even after a restart, if it %s', async (_, status, waitMs) => {
    const { notifier, peer, get, readFailure, cli } = await start(status);
    await notifier.pass(waitMs);
    await notifier.halt();
    await notifier.start();
    const { body, headers } = peer.requests[0]!;
    const messageId = String(headers['webhook-id']);
    const { id, request } = await readFailure();
    expect(request).toEqual({ messageId, body, totalBytes: body.length, isTruncated: false, isRedacted: false });
    const shown = await cli('failed-notifications', 'show', id);
    expect(shown).toEqual({ code: 0, out: body, err: expect.stringContaining(messageId) });
    expect((await get<TimelinePage>('timeline?kind=failed')).events.map(getMessageId)).toEqual([messageId]);
  });

  it('is deleted after a delivery, whose ID is in the timeline', async () => {
    const { run, notifier, peer, cli, listRows } = await start(400);
    expect(listRows()).toHaveLength(1);
    run.status = 200;
    await notifier.pass(16 * MINUTE_MS);
    expect(listRows()).toEqual([]);
    expect((await cli('timeline', '--kind=delivered')).out).toContain(peer.requests[1]?.headers['webhook-id']);
  });

  it('has its ID in the timeline even if it was a test', async () => {
    const { run, peer, get, cli } = await start(200);
    run.status = 400;
    await cli('receivers', 'test', 'team');
    await run.notifier.pass(1_000);
    const { events } = await get<TimelinePage>('timeline?kind=attempt');
    expect(events.map(getMessageId)).toEqual([peer.requests[1]?.headers['webhook-id']]);
  });

  it('is stored without known secrets and signed links, and no other endpoint returns it', async () => {
    const password = 'one&two';
    const payload = { link: '{{ .AcknowledgeURL }}', password, signing: SIGNING_SECRET, own: '{{ "CAN" }}ARY' };
    const settings = { payload, http_config: { basic_auth: { username: 'me', password } } };
    const { notifier, readFailure, listRows } = await start(400, settings);
    const { request } = await readFailure();
    const redacted = { link: 'http://tocsin.test/a/<redacted>', password: '<redacted>', signing: '<redacted>' };
    expect(JSON.parse(request?.body ?? '')).toEqual({ ...redacted, own: 'CANARY' });
    expect(listRows()[0]?.value).toContain(JSON.stringify(request?.body));
    expect(await apiLeaks(notifier, 'a')).toEqual([]);
  });

  it("has no OAuth secret from a file in Go's escapes, and neither has an error that echoes it", async () => {
    const provider = await started.add(HttpPeer.start());
    provider.answer = (_, response) =>
      void response.writeHead(200, { 'content-type': 'application/json' }).end('{"access_token":"granted"}');
    const secret = 'CANARY& (1)';
    const file = (await started.add(new TempDirectory())).write('secret', secret);
    const oauth2 = { client_id: 'me', client_secret_file: file, token_url: provider.origin() };
    const payload = { json: secret, url: `{{ urlquery "${secret}" }}` };
    const { run, notifier, peer, readFailure } = await start(200, { payload, http_config: { oauth2 } });
    expect(peer.requests).toHaveLength(1);
    peer.answer = ({ body }, response) => void response.writeHead(400).end(body);
    await run.post('b', HOUR_MS);
    await notifier.pass(5 * MINUTE_MS);
    const redacted = expect.stringContaining('{"json":"<redacted>","url":"<redacted>"}');
    expect(await readFailure()).toMatchObject({ error: redacted, request: { body: redacted } });
  });

  it('is cut off and marked if it is large', async () => {
    const { peer, readFailure, cli } = await start(400, {}, { text: 'x'.repeat(100_000) });
    const { out, err } = await cli('failed-notifications', 'show', (await readFailure()).id);
    const { body } = peer.requests[0]!;
    expect(out).toBe(body.slice(0, 64 * 1024));
    expect(err).toContain(`the body is cut off; the request had ${body.length} bytes`);
  });

  it('makes room for newer ones at the total limit, but not only for those that are still retried', async () => {
    const { run, notifier, listRows } = await start(200);
    await notifier.reload(run.configWith({}).replace('"group_wait"', '"group_by":["alertname"],"group_wait"'));
    run.status = 400;
    for (const wave of ['b', 'c']) {
      await notifier.fire(Array.from({ length: 150 }, (_, index) => wave + index));
      await notifier.pass(MINUTE_MS);
    }
    expect(listRows()).toHaveLength(256);
    run.status = 500;
    await notifier.fire(Array.from({ length: 256 }, (_, index) => `retried${index}`));
    await notifier.pass(3_000);
    const rejected = listRows().filter(({ value }) => !value.includes('retried'));
    expect(rejected.length).toBeGreaterThanOrEqual(128);
    expect(rejected.length).toBeLessThan(256);
  });
});

describe('retrying a failed notification', () => {
  it.each<[string, (run: SignedRun) => Promise<unknown>]>([
    ['has just resolved', (run) => run.post('a', 0)],
    ['has left its group', (run) => run.post('a', 0).then(() => run.notifier.pass(6 * MINUTE_MS))],
    ['is silenced', (run) => run.notifier.silence({ alertname: 'a' })],
  ])('fails, keeps the request, and is not advised if the alert %s', async (_, change) => {
    const { run, notifier, readFailure, cli } = await start(400);
    expect((await cli('status')).out).toContain('retry');
    await change(run);
    await notifier.pass(30_000);
    for (const argument of [(await readFailure()).id, '--receiver=team']) {
      const err = expect.stringContaining('nothing is left to send');
      expect(await cli('failed-notifications', 'retry', argument)).toEqual({ code: 1, out: '', err });
    }
    expect(await readFailure()).toMatchObject({ canRetry: false, request: { isTruncated: false } });
    expect((await cli('status')).out).not.toContain('retry');
  });

  it('is not advised after a flood of alerts that have all been silenced', async () => {
    const { run, notifier, cli } = await start(200);
    await notifier.reload(run.configWith({}).replace('"group_wait"', '"group_by":["id"],"group_wait"'));
    run.status = 400;
    const alerts = Array.from({ length: 257 }, (_, id) => ({ labels: { alertname: 'a', id: String(id) } }));
    await notifier.request('POST', '/api/v2/alerts', alerts);
    await notifier.pass(MINUTE_MS);
    await notifier.silence({ alertname: 'a' });
    const { out } = await cli('status');
    expect(out).toContain('257 notifications failed');
    expect(out).not.toContain('retry');
  });

  it('sends a rejected resolved notification again', async () => {
    const { run, notifier, peer, cli } = await start(200);
    run.status = 400;
    await run.post('a', 0);
    await notifier.pass(5 * MINUTE_MS);
    expect((await cli('failed-notifications', 'retry', '--receiver=team')).code).toBe(0);
    await notifier.pass(5_000);
    expect(peer.requests.map(({ body }) => JSON.parse(body).status)).toEqual(['firing', 'resolved', 'resolved']);
  });
});
