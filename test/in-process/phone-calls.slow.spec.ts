import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Explanation } from '@tocsin/api/explanation';
import type { TimelinePage } from '@tocsin/api/timeline';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { AcknowledgeableGroups } from '@tocsin/notifier/on-call/acknowledgements/acknowledgeable-groups.service';
import { builtIntegration } from '@tocsin/notifier/receivers/testing/built-integration';
import { aNotification } from '@tocsin/notifier/receivers/integration.contract';
import twilio from 'twilio';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Started } from '../support/started';
import { EXTERNAL_URL, PagingRun, TWILIO } from './support/paging-run';

const started = new Started();
afterEach(() => started.stopAll());

const phone = '+12025550123';
const onlyPhone = () => [{ phone }];
const pushThenPhone = (url: string) => [{ webhook: `${url}/push` }, { phone, after: '3m' }];

/** Presses a key in the latest call. Returns the status and what is spoken. */
async function press(run: PagingRun, key: string): Promise<string> {
  const [, action = ''] = /action="([^"]+)"/.exec(run.listFields('phone', 'Twiml').at(-1) ?? '') ?? [];
  const response = await run.open(action, { CallSid: 'CA1', Digits: key });
  return response.replace(/<\?xml.*?<Response>(?:<Gather.*?>)?<Say.*?>(.*)<\/Say>.*<\/Response>$/, '$1');
}

describe('a phone', () => {
  it('gets the request that the Twilio SDK sends', async () => {
    const peer = await started.add(HttpPeer.start((_, response) => response.writeHead(201).end('{"sid":"CA1"}')));
    const global = { ...TWILIO, twilio_api_url: peer.origin() };
    const links = { acknowledge: 'https://tocsin.test/a/1', silence: 'https://tocsin.test/a/2' };
    const notification = aNotification({ why: 'Zoë said: 1 + 1 & more.', links });
    await builtIntegration('twilio', { to: phone }, { global }).notify(notification, new AbortController().signal);
    const client = twilio(TWILIO.twilio_account_sid, TWILIO.twilio_auth_token);
    client.api.baseUrl = peer.origin();
    const twiml = new URLSearchParams(peer.requests[0]?.body).get('Twiml') ?? '';
    await client.calls.create({ to: phone, from: TWILIO.twilio_from, twiml });
    const [ours, theirs] = peer.requests.map(({ method, target, headers, body }: ReceivedRequest) => {
      const { authorization, accept, 'content-type': type } = headers;
      return { method, target, authorization, accept, type, form: [...new URLSearchParams(body)] };
    });
    expect(ours).toEqual(theirs);
    expect(twiml).toContain('Zoë said: 1 + 1 &amp; more.');
  });

  it('acknowledges with key 1, ignores other keys, and gets no updates', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    await run.notifier.fire(['DiskFull']);
    expect(await press(run, '7')).toMatch(/^200 Nothing was changed/);
    expect(await press(run, '1')).toMatch(/^200 Acknowledged by alice\./);
    expect(await press(run, '1')).toBe('200 Already acknowledged by alice.');
    await run.passMinutes(12);
    await run.notifier.resolve(['DiskFull']);
    await run.passMinutes(6);
    expect(await press(run, '1')).toMatch(/^200 The alerts no longer fire/);
    expect(run.log).toEqual(['0s phone']);
    expect(await run.notifier.request('GET', '/api/tocsin/v1/escalations')).toMatchObject({ escalations: [] });
  });

  it.each([
    ['timed out with no data', { tocsin_no_data: 'target db1:9100 is down' }],
    ['was not sent again', {}],
  ])('says that the problem may go on if the alert %s', async (_, annotations) => {
    const run = await PagingRun.start(started, onlyPhone);
    await run.notifier.request('POST', '/api/v2/alerts', [{ labels: { alertname: 'DiskFull' }, annotations }]);
    const noData = /^200 Tocsin has no data for these alerts\. The problem may go on/;
    // The second time, the alert has left the store.
    for (const minutes of [6, 10]) {
      await run.passMinutes(minutes);
      expect([await press(run, '1'), await press(run, '2')]).toEqual(Array(2).fill(expect.stringMatching(noData)));
    }
  });

  it('reassigns to the next person with key 2, and says if no one is left', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    await run.notifier.fire(['DiskFull']);
    expect(await press(run, '2')).toMatch(/^200 Reassigned to bob\./);
    expect(run.log).toEqual(['0s bob', '0s phone']);
    await run.passMinutes(21);
    expect(await press(run, '2')).toMatch(/^200 Not reassigned\. No one is left.* Press 1 to acknowledge\.$/);
  });

  it('does not reassign the alerts of the call that someone else has acknowledged', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    for (const instance of ['db1', 'db2']) await run.notifier.fire(['DiskFull'], { instance });
    await run.passMinutes(6);
    const alerts = [fingerprint({ alertname: 'DiskFull', instance: 'db1' })];
    await run.post('acknowledgement', { by: 'dave', alerts });
    expect(await press(run, '2')).toMatch(/^200 Reassigned to bob\./);
    expect(await run.notifier.request('GET', '/api/tocsin/v1/groups')).toMatchObject({
      groups: [{ acknowledgements: [{ by: 'dave' }] }],
    });
  });

  it('does not acknowledge an alert that the call left out because it was acknowledged then', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    await run.notifier.fire(['DiskFull'], { instance: 'db1' });
    await run.post('acknowledgement', { by: 'dave', until: '2026-01-05T12:05:30Z' });
    await run.notifier.fire(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(6);
    expect(await press(run, '1')).toMatch(/^200 Acknowledged by alice\./);
    await run.passMinutes(2);
    expect(run.log).toEqual(['0s phone', '300s phone', '420s phone']);
  });

  it('rings again for an alert that resolves and fires again', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    await run.notifier.fire(['DiskFull'], { instance: 'db1' });
    await run.notifier.fire(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(6);
    await run.post('acknowledgement', { by: 'alice' });
    await run.notifier.resolve(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(5);
    await run.notifier.fire(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(5);
    expect(run.log).toEqual(['0s phone', '300s phone', '900s phone']);
  });

  it('rings without keys if there is no external URL', async () => {
    const run = await PagingRun.start(started, onlyPhone, null);
    await run.notifier.fire(['DiskFull']);
    expect(run.listFields('phone', 'Twiml')).toEqual([expect.not.stringMatching(/Gather|Press/)]);
  });

  it('rings at most once in two minutes, and not for an alert that is acknowledged meanwhile', async () => {
    const run = await PagingRun.start(started, (url) => [{ webhook: `${url}/push` }, { phone }]);
    for (const name of ['First', 'DiskFull', 'Third']) await run.notifier.fire([name]);
    await run.post('acknowledgement', { by: 'alice' });
    await run.passMinutes(9);
    expect(run.log.filter((line) => line.endsWith('phone'))).toEqual(['0s phone', '120s phone']);
    expect(run.listFields('phone', 'Twiml').join()).not.toContain('DiskFull');
  });

  it('is tried again soon after an error of Twilio, because that call never rang', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    run.statusByContact.set('phone', 503);
    await run.notifier.fire(['DiskFull']);
    run.statusByContact.delete('phone');
    await run.passMinutes(9);
    expect(run.log).toEqual(['0s phone', expect.stringMatching(/^[01]s phone$/)]);
  });
});

describe('a phone for which several groups are waiting', () => {
  const listNames = (count: number) => Array.from({ length: count }, (_, at) => `Storm${at}`);
  const getSpeech = (run: PagingRun) => run.listFields('phone', 'Twiml').at(-1)?.replace(/<.*?>/g, '');

  /** Starts a run in which the phone has just rung for an alert that Alice has acknowledged. */
  async function startAfterCall(contacts: (url: string) => object[] = onlyPhone): Promise<PagingRun> {
    const run = await PagingRun.start(started, contacts);
    await run.notifier.fire(['First']);
    await press(run, '1');
    return run;
  }

  async function listAudited(run: PagingRun, action: string): Promise<Set<string | undefined>> {
    const { entries } = (await run.notifier.request('GET', '/api/tocsin/v1/audit')) as {
      entries: { action: string; id?: string }[];
    };
    return new Set(entries.filter((entry) => entry.action === action).map(({ id }) => id));
  }

  it('rings once for all, names the most severe alert, and acknowledges each group with key 1', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(listNames(6), { severity: 'warning' });
    await run.notifier.fire(['DiskFull'], { severity: 'page' });
    await run.notifier.fire(['Late'], { severity: 'info' });
    await run.passMinutes(2.5);
    expect(getSpeech(run)).toMatch(/^Alert from Tocsin\. DiskFull\. .* also for 7 other alerts\. Press 1/);
    await run.post('acknowledgement', { by: 'dave' });
    expect(await press(run, '1')).toMatch(/^200 Acknowledged by alice\./);
    await run.passMinutes(12);
    expect(run.log).toEqual(['0s phone', '120s phone']);
    expect((await listAudited(run, 'acknowledge')).size).toBe(9);
  });

  it('reads its groups at the same time after a key, so that a slow Redis does not time the key out', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(listNames(3));
    await run.passMinutes(2.5);
    const events: string[] = [];
    const read = vi.spyOn(AcknowledgeableGroups.prototype, 'findLastDecidedAtMs').mockImplementation(async () => {
      events.push('request');
      await Promise.resolve();
      events.push('response');
      return 0;
    });
    onTestFinished(() => read.mockRestore());
    await press(run, '1');
    expect(events.indexOf('response')).toBe(3);
  });

  it('promises no further page after key 1 if only some acknowledgements time out', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(['DiskFull'], { severity: 'critical' });
    await run.notifier.fire(['Late']);
    await run.passMinutes(2.5);
    await run.post('acknowledgement', { by: 'alice', until: new Date(run.notifier.clock.nowMs() + 600_000) });
    expect(await press(run, '1')).toMatch(/^200 Acknowledged by alice\..* for these alerts\.$/);
  });

  it('reassigns each group with key 2', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(listNames(3));
    await run.passMinutes(2.5);
    expect(await press(run, '2')).toMatch(/^200 Reassigned to bob\./);
    expect(run.log).toEqual(['0s phone', '120s phone', '150s bob', '150s bob', '150s bob']);
    expect((await listAudited(run, 'reassign')).size).toBe(3);
  });

  it('leaves out what was silenced or has resolved, and rings for it if it returns', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(['Silenced', 'Resolved', 'DiskFull']);
    await run.passMinutes(1.5);
    await run.notifier.resolve(['Resolved']);
    const nowMs = run.notifier.clock.nowMs();
    await run.notifier.request('POST', '/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Silenced', isRegex: false }],
      startsAt: new Date(nowMs),
      endsAt: new Date(nowMs + 60_000),
      createdBy: 'alice',
      comment: 'known',
    });
    await run.passMinutes(0.75);
    expect(getSpeech(run)).toMatch(/^Alert from Tocsin\. DiskFull\. You are on call for db\. Press/);
    await press(run, '1');
    await run.passMinutes(5);
    expect(run.listFields('phone', 'Twiml')).toHaveLength(3);
    expect(getSpeech(run)).toMatch(/^Alert from Tocsin\. Silenced\./);
  });

  it('retries a failed call as one call, and wakes no one else', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(listNames(8));
    run.statusByContact.set('phone', 500);
    await run.notifier.pass(121_000);
    run.statusByContact.delete('phone');
    await run.passMinutes(6);
    expect(run.log).toEqual(['0s phone', '120s phone', '121s phone', '121s phone']);
    expect(getSpeech(run)).toContain('7 other alerts');
  });

  it('counts as unreachable a minute after the first attempt, not after the page', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(['DiskFull']);
    run.statusByContact.set('phone', 500);
    await run.passMinutes(4);
    expect(run.log.filter((line) => line.endsWith('bob'))).toEqual(['180s bob']);
  });

  it('counts as unreachable while Twilio asks to wait', async () => {
    const run = await PagingRun.start(started, onlyPhone);
    run.statusByContact.set('phone', 429);
    run.headers['retry-after'] = '300';
    for (const name of ['First', 'DiskFull']) await run.notifier.fire([name]);
    await run.passMinutes(1.5);
    expect(run.log).toEqual(['0s phone', '60s bob', '60s bob']);
  });

  it('is shown as waiting by explain, the status, and the list of escalations', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(['DiskFull']);
    await run.passMinutes(1.5);
    const body = { labels: { alertname: 'DiskFull' } };
    const { answers, groups } = (await run.notifier.request('POST', '/api/tocsin/v1/explain', body)) as Explanation;
    expect(answers[0]?.sentence).toMatch(/^Not delivered: the call is waiting.* Next attempt at 12:02/);
    expect(groups[0]?.pages?.map(({ name, state }) => `${name} ${state}`)).toEqual(['alice waiting', 'bob next']);
    const read = async (path: string) => JSON.stringify(await run.notifier.request('GET', `/api/tocsin/v1/${path}`));
    expect(await read('escalations')).toContain("alice's page has been waiting since");
    expect(await read('health')).toContain('A call is waiting');
  });

  it('is shown as waiting in the timeline, and as paged after the call', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(['DiskFull']);
    await run.passMinutes(3.5);
    const path = '/api/tocsin/v1/timeline?kind=verdict';
    const { events } = (await run.notifier.request('GET', path)) as TimelinePage;
    const messages = events.map(({ message }) => message).filter((message) => message.includes('Next: bob'));
    expect(messages.toReversed().map((message) => message.split('.')[0])).toEqual([
      'alice was paged at 12:00',
      "alice's page has been waiting since 12:00",
      'alice was paged at 12:00',
    ]);
  });

  it.each<[string, (run: PagingRun) => Promise<unknown>]>([
    ['acknowledged', (run) => run.post('acknowledgement', { by: 'dave' })],
    ['resolved', (run) => run.notifier.resolve(['DiskFull'])],
  ])('is no longer shown as waiting by the status once its alert is %s', async (_, close) => {
    const run = await startAfterCall();
    await run.notifier.fire(['DiskFull']);
    await run.passMinutes(0.25);
    await close(run);
    expect(JSON.stringify(await run.notifier.request('GET', '/api/tocsin/v1/health'))).not.toContain('is waiting');
  });

  it('shares its calls and its limit with a second contact method that has the same number', async () => {
    const run = await startAfterCall(() => [{ phone }, { phone, after: '1m' }]);
    await run.notifier.fire(['DiskFull']);
    await run.passMinutes(1.5);
    await run.notifier.fire(['Late']);
    await run.passMinutes(0.75);
    expect(await press(run, '1')).toMatch(/^200 Acknowledged by alice\./);
    await run.passMinutes(12);
    expect(run.log).toEqual(['0s phone', '120s phone']);
  });

  it('keeps to the limit after a restart, and the status still shows the waiting call', async () => {
    const run = await startAfterCall();
    await run.notifier.halt();
    await run.notifier.start();
    await run.notifier.fire(['DiskFull']);
    expect(JSON.stringify(await run.notifier.request('GET', '/api/tocsin/v1/health'))).toContain('A call is waiting');
    await run.passMinutes(3);
    expect(run.log).toEqual(['0s phone', '120s phone']);
  });

  it('puts the less severe groups that do not fit into one call into the next', async () => {
    const run = await startAfterCall();
    await run.notifier.fire(listNames(259));
    await run.passMinutes(1);
    await run.notifier.fire(['DiskFull'], { severity: 'critical' });
    await run.passMinutes(3.5);
    expect(run.listFields('phone', 'Twiml')[1]).toContain('DiskFull');
    expect(run.log).toEqual(['0s phone', '120s phone', '240s phone']);
    const others = run.listFields('phone', 'Twiml').map((twiml) => /(\d+) other/.exec(twiml)?.[1]);
    expect(others).toEqual([undefined, '255', '3']);
  });
});

describe('a call for an alert that is in two groups', () => {
  async function startWithCall(): Promise<PagingRun> {
    const routes = [{ continue: true }, { group_by: ['instance'] }];
    const run = await PagingRun.start(started, onlyPhone, EXTERNAL_URL, routes);
    await run.notifier.fire(['DiskFull'], { instance: 'db1' });
    await run.passMinutes(2.5);
    return run;
  }

  it('reassigns it in both with key 2 if the page of the second group is still waiting', async () => {
    const routes = [{ continue: true }, { group_by: ['instance'], group_wait: '10s' }];
    const run = await PagingRun.start(started, onlyPhone, EXTERNAL_URL, routes);
    await run.notifier.fire(['DiskFull'], { instance: 'db1' });
    await run.passMinutes(0.5);
    expect(await press(run, '2')).toMatch(/^200 Reassigned to bob\./);
    expect(run.log).toEqual(['0s phone', '30s bob', '30s bob']);
  });

  it('reassigns it in both with key 2', async () => {
    const run = await startWithCall();
    expect(await press(run, '2')).toMatch(/^200 Reassigned to bob\./);
    expect(run.log.filter((line) => line.endsWith('bob'))).toEqual(['150s bob', '150s bob']);
  });

  it.each([0, 1])('acknowledges it with key 1 if a colleague has done so only in group %i', async (at) => {
    const run = await startWithCall();
    const { groups } = (await run.notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    await run.notifier.request('POST', `/api/tocsin/v1/groups/${groups[at]?.id}/acknowledgement`, { by: 'dave' });
    await press(run, '1');
    await run.passMinutes(9);
    expect(run.log.filter((line) => line.endsWith('bob'))).toEqual([]);
  });
});

describe('a phone with "after"', () => {
  it('rings on time even after a restart, and explain says so beforehand', async () => {
    const run = await PagingRun.start(started, pushThenPhone);
    await run.notifier.fire(['DiskFull']);
    const body = { labels: { alertname: 'DiskFull' } };
    const { answers, groups } = (await run.notifier.request('POST', '/api/tocsin/v1/explain', body)) as Explanation;
    expect(answers.slice(0, 2).map(({ sentence }) => sentence)).toEqual([
      'Notified at 12:00. alice was paged at 12:00. Phone call at 12:03. Next: bob at 12:10.',
      'Will be notified at 12:03, in 3m, if no one acknowledges (after 3m).',
    ]);
    expect(groups[0]?.pages?.map(({ name, contact }) => contact ?? name)).toEqual(['alice', 'Phone call', 'bob']);
    await run.notifier.halt();
    await run.notifier.start();
    await run.passMinutes(9);
    expect(run.log).toEqual(['0s push', '180s phone']);
  });

  it('rings immediately for a test notification', async () => {
    const run = await PagingRun.start(started, pushThenPhone);
    await run.notifier.request('POST', '/api/tocsin/v1/receivers/alice/test', {});
    expect(run.log).toEqual(['0s phone', '0s push']);
  });
});

describe('ntfy', () => {
  const onlyNtfy = () => [{ ntfy: 'alice' }];

  it('replaces the last page with each update, but never with another page', async () => {
    const run = await PagingRun.start(started, onlyNtfy);
    await run.notifier.fire(['DiskFull'], { instance: 'db1' });
    await run.notifier.fire(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(6);
    await run.post('acknowledgement', { by: 'alice' });
    for (const instance of ['db1', 'db2']) await run.notifier.resolve(['DiskFull'], { instance });
    await run.passMinutes(5);
    const [first, second, ...updates] = run.listFields('ntfy', 'sequence_id');
    expect(first).not.toBe(second);
    expect(updates).toEqual([second, second]);
  });

  it('keeps a page on the phone while one of its alerts is unacknowledged', async () => {
    const run = await PagingRun.start(started, onlyNtfy);
    for (const instance of ['db1', 'db2']) await run.notifier.fire(['DiskFull'], { instance });
    await run.passMinutes(6);
    const alerts = [fingerprint({ alertname: 'DiskFull', instance: 'db1' })];
    await run.post('acknowledgement', { by: 'bob', alerts });
    await run.passMinutes(1);
    await run.post('acknowledgement', { by: 'bob' });
    await run.passMinutes(1);
    const [, page, ...updates] = run.listFields('ntfy', 'sequence_id');
    expect(updates.map((id) => id === page)).toEqual([false, true]);
  });

  it('neither hastens nor postpones the next step while pages wait for its rate limit', async () => {
    const run = await PagingRun.start(started, onlyNtfy);
    await run.notifier.fire(Array.from({ length: 185 }, (_, at) => `Storm${at}`));
    await run.notifier.pass(601_000);
    expect(run.log.filter((line) => line.endsWith('bob'))).toEqual(Array(185).fill('600s bob'));
    const toBob = JSON.stringify(run.arrivals.filter(({ contact }) => contact === 'bob'));
    expect(toBob).toContain("Alice's page is still waiting to be sent.");
    expect(toBob).not.toContain('unreachable');
  });

  it('gets 60 messages at once, then one in five seconds, with pages and their retries before updates', async () => {
    const run = await PagingRun.start(started, onlyNtfy);
    const storm = Array.from({ length: 59 }, (_, at) => `Storm${at}`);
    await run.notifier.fire([...storm, 'DiskFull']);
    await run.notifier.pass(1_000);
    for (const name of ['Storm0', 'Storm1']) await run.post('acknowledgement', { by: 'bob' }, name);
    await run.notifier.pass(1_000);
    await run.post('reassignment', { by: 'bob', to: 'alice' });
    run.statusByContact.set('ntfy', 429);
    await run.notifier.pass(5_000);
    run.statusByContact.delete('ntfy');
    await run.notifier.pass(14_000);
    const later = run.arrivals.slice(60).map(({ seconds, fields }) => `${seconds}s priority ${fields['priority']}`);
    expect(later).toEqual(['5s priority 4', '10s priority 4', '15s priority 2', '20s priority 2']);
  });
});
