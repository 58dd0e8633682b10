import type { AuditEntries } from '@tocsin/api/access';
import type { TimelinePage } from '@tocsin/api/timeline';
import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { readRequest } from '@tocsin/remote-write/testing/remote-store';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { FakeQueryApi } from '../support/fake-query-api';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { type Answers, readAnswers } from '../saved-state/answers';
import { SLACK_ANSWER } from '../saved-state/fake-receivers';
import { fetchJson, fillHistory, readHistory, waitForBlocks } from '../saved-state/history';
import { RELEASES } from '../saved-state/releases';
import { type Mode, SavedState } from '../saved-state/saved-state';
import { alertOf, IDEMPOTENCY_HEADER, seriesOf, silenceOf } from '../saved-state/scenario';

const started = new Started();
afterEach(() => started.stopAll());

const MODES: readonly Mode[] = ['embedded', 'redis'];
const inAllModes = (versions: readonly string[]) =>
  versions.flatMap((version) => MODES.map((mode): [string, Mode] => [version, mode]));

/** This notification is due between 50 and 60 seconds after each recording. */
const ENDS_LATER = { line: 'resolved EndsLater a', earliestMs: 50_000 };

/** Waits until exactly these were notified, in any order. On a slow machine, `ENDS_LATER` may have become due too. */
async function notified({ answers, clock, receivers }: SavedState, expected: readonly string[]): Promise<void> {
  const listNotifications = () => {
    const mayBeDue = clock.nowMs() >= answers.recordedAtMs + ENDS_LATER.earliestMs;
    const isTolerated = (line: string) => mayBeDue && line === ENDS_LATER.line && !expected.includes(line);
    return receivers.notifications.filter((line) => !isTolerated(line)).sort();
  };
  await expect.poll(listNotifications).toEqual([...expected].sort());
}

/** Waits until no delivery is in flight: a jump in time would time it out, and it would be repeated. */
async function delivered(url: string): Promise<void> {
  await waitFor('all answers of receivers', async () => {
    const answer = await (await fetch(`${url}/api/tocsin/v1/receivers`)).json();
    const { receivers } = answer as { receivers: { integrations: { waiting: number }[] }[] };
    return receivers.every(({ integrations }) => integrations.every(({ waiting }) => waiting === 0));
  });
}

/** An alert that was in the job queue when the state was recorded. */
const queuedIn = (mode: Mode) => (mode === 'redis' ? ['firing RuleQueued a'] : []);

/** Matches an item that may have gained fields, even in the `detail` of an event. */
function toExpectedItem(item: unknown): unknown {
  const { detail, ...fields } = item as { detail?: object };
  return expect.objectContaining({ ...fields, ...(detail && { detail: expect.objectContaining(detail) }) });
}

/** Checks that the APIs return everything that they returned when the state was recorded. */
function expectLoaded(current: Answers, recorded: Answers): void {
  const { recordedAtMs: _, silenceMatches, ...lists } = recorded;
  expect(Object.keys(current.silenceMatches).sort()).toEqual(Object.keys(silenceMatches).sort());
  for (const [id, lastMatch] of Object.entries(current.silenceMatches)) {
    // Silences can match again after the start.
    expect(Date.parse(lastMatch), id).toBeGreaterThanOrEqual(Date.parse(silenceMatches[id] ?? ''));
  }
  for (const [name, items] of Object.entries(lists)) {
    // Other fields and items may have come with this version, and from the job queue.
    const expected = items.map(toExpectedItem);
    expect(current, name).toMatchObject({ [name]: expect.arrayContaining(expected) });
  }
}

describe.each(MODES)('state of version 0.4.0, %s', (mode) => {
  it('keeps its silences, overrides, alerts, acknowledgements, timeline, and audit log', async () => {
    const state = await SavedState.load(started, '0.4.0', mode);
    const notifier = await state.startNotifier();
    const evaluator = await state.startEvaluator(null);
    expectLoaded(await readAnswers(notifier, evaluator), { ...state.answers, failedNotifications: [] });
    const { entries } = (await (await fetch(`${notifier}/api/tocsin/v1/audit`)).json()) as AuditEntries;
    expect(new Set(entries.map(({ action }) => action))).toEqual(
      new Set(['acknowledge', 'override.create', 'silence.create', 'silence.expire']),
    );
  });

  it('skips its notification records with one warning, which repeats notifications but loses none', async () => {
    const warnings: LogFields[] = [];
    const warn = (message: string, fields: LogFields = {}) => {
      if (message.includes('unreadable')) warnings.push(fields);
    };
    const state = await SavedState.load(started, '0.4.0', mode, { log: { ...nullLog, warn } });
    const url = await state.startNotifier();
    const expected = [
      ...queuedIn(mode),
      // This notification was being retried, and must not wait for the group's next flush in an hour.
      'firing Pending a',
      ...['Open critical', 'Imported a', 'Closing b, Closing c', 'RuleFiring a', 'RuleKept a'].map(
        (alerts) => `firing ${alerts}`,
      ),
    ];
    await notified(state, expected);
    await delivered(url);

    // The next flush of this group, whose alert had already resolved, was due within a minute.
    state.clock.move(60_000);
    await notified(state, [...expected, ENDS_LATER.line]);
    expect(warnings).toHaveLength(1);
    // Otherwise, `TocsinStateCorrupt` would fire after the upgrade.
    expect(await (await fetch(`${url}/metrics`)).text()).toContain('\ntocsin_state_unreadable_rows 0\n');
  });
});

describe.each(inAllModes(RELEASES))('state of release %s, %s', (version, mode) => {
  const unfinished = mode === 'redis' && version !== '0.5.0' ? ['firing Unfinished a'] : [];
  const stillDue = [...queuedIn(mode), ...unfinished, 'firing Pending a'];

  it('is loaded completely', async () => {
    const state = await SavedState.load(started, version, mode);
    const notifier = await state.startNotifier();
    const evaluator = await state.startEvaluator(null);
    expectLoaded(await readAnswers(notifier, evaluator), state.answers);
  });

  it('keeps its history, and finds an alert in it, once it is sealed', async () => {
    const state = await SavedState.load(started, version, mode);
    const url = await state.startNotifier();
    const { audit } = await readHistory(url);
    expect(audit).not.toEqual([]);
    await fillHistory(url);
    await waitForBlocks(url);

    const sealed = await readHistory(url);
    expect(sealed.timeline).toEqual(expect.arrayContaining(state.answers.timeline.map(toExpectedItem)));
    expect(sealed.audit).toEqual(expect.arrayContaining([...audit]));
    const query = 'kind=received&filter={alertname="Imported"}';
    const { events } = await fetchJson<TimelinePage>(`${url}/api/tocsin/v1/timeline?${query}`);
    expect(events).toHaveLength(1);
  });

  it('leads to exactly the notifications that are still due', async () => {
    const state = await SavedState.load(started, version, mode);
    const { clock, receivers } = state;
    const url = await state.startNotifier();
    const expected = [...stillDue];
    await notified(state, expected);

    const ends = [
      alertOf('Open', 'critical', { severity: 'critical' }, -1, clock.nowMs()),
      ...['Closing b', 'Closing c', 'Imported a', 'Chat a'].map((alert) => {
        const [name = '', instance = ''] = alert.split(' ');
        return alertOf(name, instance, {}, -1, clock.nowMs());
      }),
    ];
    await postAlerts(url, ends);
    // What was silenced or inhibited meanwhile is notified of, too.
    expected.push('resolved Open critical', 'firing Inhibited critical');
    expected.push('resolved Closing a, Closing b, Closing c', 'resolved Imported a');
    await notified(state, expected);
    await waitFor('a reply in Slack', () => receivers.bodies('/slack').length > 0);
    await delivered(url);
    const replies = receivers.bodies('/slack').map((body) => JSON.parse(body.toString()) as unknown);
    expect(replies).toEqual([expect.objectContaining({ thread_ts: SLACK_ANSWER.ts })]);

    // Its group's next flush was due within a minute.
    clock.move(60_000);
    expected.push(ENDS_LATER.line);
    await notified(state, expected);

    const [failed] = state.answers.failedNotifications;
    const retried = await fetch(`${url}/api/tocsin/v1/failed-notifications/${failed?.id}/retry`, { method: 'POST' });
    expect(await retried.json()).toEqual({ retried: 1, ended: 0 });
    expected.push('firing Failed a');
    await notified(state, expected);

    // Leaves a pending notification without a silenced alert, which has most fields of all.
    receivers.statusOf = () => 503;
    await postAlerts(url, [alertOf('Closing', 'b', {}, 3_600_000, clock.nowMs())]);
    await waitFor('a failed attempt', () => receivers.received.some(({ status }) => status === 503));
    expect(await state.newFields()).toEqual([]);
  });

  it('lets rules continue', async () => {
    const state = await SavedState.load(started, version, mode);
    const datasource = await started.add(FakeQueryApi.start());
    const results = new Set(['api', 'db', 'firing', 'pending']);
    datasource.setResults((expr) => seriesOf(expr, results));
    const notifier = await state.startNotifier();
    const evaluator = await state.startEvaluator(datasource.url);
    await waitFor('three evaluations', () => datasource.seen.filter(({ expr }) => expr === 'pending').length > 3);
    const { rules } = await readAnswers(notifier, evaluator);
    expect(rules.map(({ labels, state }) => [labels['alertname'], state])).toEqual([
      ['RuleFiring', 'firing'],
      ['RulePending', 'pending'],
      ['RuleKept', 'firing'],
    ]);
    // Rules keep their `for` state: only the time without an evaluator does not count.
    const [first] = datasource.seen;
    for (const { activeAt } of rules) expect(Date.parse(activeAt)).toBeLessThan(first?.evaluationTimeMs ?? 0);

    results.delete('firing');
    const queuedEnds = queuedIn(mode).map((line) => line.replace('firing', 'resolved'));
    await notified(state, [...stillDue, ...queuedEnds, 'resolved RuleFiring a']);
    const [oldest = Buffer.alloc(0)] = state.receivers.bodies('/write');
    expect(readRequest(oldest)[0]?.samples[0]?.atMs).toBeLessThan(state.answers.recordedAtMs);

    expect(await state.newFields()).toEqual([]);
  });
});

describe.each(inAllModes(RELEASES.filter((version) => version !== '0.5.0')))(
  'state of release %s, %s',
  (version, mode) => {
    it('keeps its deferred email, rejected address, failed request, and idempotency key', async () => {
      const state = await SavedState.load(started, version, mode);
      const { answers, clock, receivers } = state;
      const url = await state.startNotifier();
      const read = async (path: string, init?: RequestInit) => (await fetch(`${url}/api/${path}`, init)).json();
      const post = (path: string, body: object, headers = {}) =>
        read(path, {
          method: 'POST',
          headers: { 'content-type': 'application/json', ...headers },
          body: JSON.stringify(body),
        });

      await waitFor('the deferred email', () => receivers.smtp.mails.length > 0);
      expect(receivers.smtp.only.to).toEqual(['gray@x.org']);
      const explanation = await post('tocsin/v1/explain', { labels: { alertname: 'Email', instance: 'a' } });
      expect(JSON.stringify(explanation)).toMatch(/did not accept.*gone@x\.org/);
      expect(await read(`tocsin/v1/failed-notifications/${answers.failedNotifications[0]?.id}`)).toMatchObject({
        request: { body: expect.stringContaining('Failed on a') },
      });

      const silence = silenceOf({ alertname: 'Later' }, clock.nowMs(), clock.nowMs() + 3_600_000);
      const { silenceID } = (await post('v2/silences', silence, IDEMPOTENCY_HEADER)) as { silenceID: string };
      expect(answers.silences).toContainEqual(expect.objectContaining({ id: silenceID }));
    });
  },
);

describe.each(RELEASES)('state of release %s, with a configuration that was changed meanwhile', (version) => {
  it('leads to no other notifications', async () => {
    const edit = (config: string): string => config.replace('group_by: [alertname]', 'group_by: [alertname, cluster]');
    const state = await SavedState.load(started, version, 'embedded', { edit });
    const url = await state.startNotifier();
    const stillDue = ['firing Pending a'];
    await notified(state, stillDue);
    await postAlerts(url, [alertOf('Open', 'critical', { severity: 'critical' }, -1, state.clock.nowMs())]);
    await notified(state, [...stillDue, 'resolved Open critical', 'firing Inhibited critical']);
  });
});
