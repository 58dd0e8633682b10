import { expect, it, onTestFinished } from 'vitest';
import { FakeServer } from '../testing/fake-server';
import { useTimeZone } from '../testing/time-zone';

useTimeZone('Asia/Tokyo');

it("lists every receiver, the failing ones first, with times in the user's zone", async () => {
  const notifier = await FakeServer.start();
  onTestFinished(notifier.stop);
  const lastAttempt = { at: '2026-01-05T03:00:10Z', outcome: 'failed', error: 'connection refused' };
  const receivers = [
    { name: 'null', integrations: [] },
    { name: 'chat', integrations: [{ integration: 'chat/slack/0', waiting: 0, lastAttempt: null }] },
    { name: 'a/b', integrations: [{ integration: 'a/b/webhook/0', waiting: 2, lastAttempt }] },
  ];
  notifier.responses = { 'GET /api/tocsin/v1/receivers': { receivers } };
  expect((await notifier.tocsin('receivers')).out.split('\n')).toEqual([
    'RECEIVER  INTEGRATION  STATE              LAST ATTEMPT                    ERROR',
    'a/b       webhook/0    failed, 2 waiting  Mon 2026-01-05 12:00:10 UTC+09  connection refused',
    'null      (none)',
    'chat      slack/0      no attempt yet',
    '',
  ]);
  expect(JSON.parse((await notifier.tocsin('receivers', 'list', '-o', 'json')).out)).toEqual(receivers);
});
