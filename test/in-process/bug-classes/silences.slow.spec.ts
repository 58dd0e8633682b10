import { afterEach, describe, expect, it } from 'vitest';
import type { Explanation } from '@tocsin/api/explanation';
import { anyCharacter } from '@tocsin/go/testing/any-character';
import fc from 'fast-check';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { gist } from '../../support/webhook-sink';
import type { InProcessNotifier } from '../support/in-process-notifier';
import { NotifierRun } from '../support/notifier-run';
import { SimulatedCluster } from '../support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 10s, group_interval: 30s, repeat_interval: 1h }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

interface SilenceView {
  readonly id: string;
  readonly status: { readonly state: string };
  readonly endsAt: string;
  readonly matchers: readonly { name: string; value: string; isRegex: boolean; isEqual: boolean }[];
}

describe('silences', () => {
  it('delay the first notification until they expire (AM#2496, AM#3367)', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    const id = await notifier.silence({ alertname: 'a' });
    await notifier.fire(['a']);
    await notifier.pass(75_000);
    expect(run.notifications).toEqual([]);
    await notifier.request('DELETE', `/api/v2/silence/${id}`);
    await notifier.pass(30_000);
    expect(run.notifications).toEqual(['100s firing a']);
  });

  it('do not change the time of a repeated notification if they expire before it (AM#3367)', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    await notifier.fire(['a'], {}, 7_200_000);
    await notifier.pass(20_000);
    await notifier.silence({ alertname: 'a' }, 600_000);
    await notifier.pass(3_700_000);
    expect(run.notifications).toEqual(['10s firing a', '3640s firing a']);
  });

  it('stay expired after an update with their ID, and after a restart (AM#3457, AM#1673)', async () => {
    const run = await NotifierRun.start(started, config, { dataRetentionMs: 600_000, maintenanceIntervalMs: 60_000 });
    const { notifier } = run;
    const id = await notifier.silence({ alertname: 'a' }, 300_000);
    await notifier.request('DELETE', `/api/v2/silence/${id}`);
    const known = (await notifier.request('GET', `/api/v2/silence/${id}`)) as SilenceView;
    const again = {
      ...known,
      endsAt: formatRfc3339Millis(notifier.clock.nowMs() + 60_000),
      createdBy: 'x',
      comment: 'x',
    };
    const { silenceID } = (await notifier.request('POST', '/api/v2/silences', again)) as { silenceID: string };
    expect(silenceID).not.toBe(id);
    await notifier.request('DELETE', `/api/v2/silence/${silenceID}`);
    const states = async () =>
      ((await notifier.request('GET', '/api/v2/silences')) as SilenceView[]).map(({ status }) => status.state);
    await notifier.halt();
    await notifier.start();
    expect(await states()).toEqual(['expired', 'expired']);
    await notifier.fire(['a']);
    await notifier.pass(30_000);
    expect(run.notifications).toEqual(['10s firing a']);
    // After its retention it is deleted, even after a restart.
    await notifier.pass(700_000);
    expect(await states()).toEqual([]);
    await notifier.halt();
    await notifier.start();
    expect(await states()).toEqual([]);
  });

  it('stay active over restarts and maintenance (AM#2158)', async () => {
    const run = await NotifierRun.start(started, config, { dataRetentionMs: 60_000, maintenanceIntervalMs: 10_000 });
    const { notifier } = run;
    await notifier.silence({ alertname: 'a' }, 3_600_000);
    await notifier.fire(['a'], {}, 7_200_000);
    for (let starts = 0; starts < 3; starts++) {
      await notifier.pass(200_000);
      await notifier.halt();
      notifier.clock.set(notifier.clock.nowMs() + 5_000);
      await notifier.start();
    }
    expect(run.notifications).toEqual([]);
    await notifier.pass(3_100_000);
    expect(run.notifications).toHaveLength(1);
  });

  it('apply to the next flush of every notifier in a cluster, and so does their expiry (AM#3382, n9e#1028, n9e#1333, moira#619)', async () => {
    const fast = (url: string) => config(url).replace('30s', '1s');
    const cluster = await started.add(SimulatedCluster.start(fast, { graceMs: 30_000, notifiers: 3 }));
    const { clock, sink } = cluster;
    const [one, two, three] = cluster.notifiers as [InProcessNotifier, InProcessNotifier, InProcessNotifier];
    const names = Array.from({ length: 30 }, (_, index) => `a${index}`);
    const times = { startsAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + 3_600_000 };
    await cluster.during(
      postAlerts(
        one.url,
        names.map((alertname) => anAlert({ alertname }, times)),
      ),
    );
    // The silences are created in the last millisecond of `group_wait`.
    await cluster.pass(times.startsAtMs + 9_999 - clock.nowMs());
    const ids = new Map<string, string>();
    for (const [index, name] of names.entries()) {
      if (index % 2 === 0) ids.set(name, await silence(index % 4 === 0 ? two : three, name));
    }
    await cluster.until('notifications of alerts that are not silenced', () => sink.accepted.length >= 15);
    await cluster.pass(2_500);
    const received = () => sink.accepted.map((arrival) => gist(arrival)).sort();
    const odd = names.filter((name) => !ids.has(name)).map((name) => `firing ${name}`);
    expect(received()).toEqual(odd.sort());
    for (const [name, id] of ids) {
      const response = await fetch(`${(name === 'a0' ? one : three).url}/api/v2/silence/${id}`, { method: 'DELETE' });
      expect(response.status).toBe(200);
    }
    await cluster.until('all notifications', () => sink.accepted.length === names.length);
    expect(received()).toEqual(names.map((name) => `firing ${name}`).sort());
  });

  it('return their matchers as posted, and silence exactly those labels (karma#3866, karma#3936, AM#4862, AM#4942, AM#5089)', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    const text = fc.string({ unit: anyCharacter, minLength: 1, maxLength: 12 }).filter((value) => value.isWellFormed());
    const odd = fc.constantFrom(
      'a"b',
      "it's",
      'a\\b',
      'a.b',
      '.*',
      '^x$',
      '{}',
      'ü🔥',
      'a,b',
      ' ',
      '\n',
      '$1',
      '__proto__',
      'a|b',
      '\\.',
    );
    const label = fc.tuple(fc.oneof(odd, text), fc.oneof(odd, text));
    await fc.assert(
      fc.asyncProperty(
        fc.array(label, { minLength: 1, maxLength: 3 }),
        fc.boolean(),
        fc.boolean(),
        async (pairs, isRegex, isEqual) => {
          const labels = new Map(pairs);
          const matchers = [...labels].map(([name, value]) => ({
            name,
            value: isRegex ? value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&') : value,
            isRegex,
            isEqual,
          }));
          // A silence needs a matcher that does not match an empty value.
          matchers.push({ name: 'job', value: 'x', isRegex: false, isEqual: true });
          const nowMs = notifier.clock.nowMs();
          const times = { startsAt: formatRfc3339Millis(nowMs), endsAt: formatRfc3339Millis(nowMs + 60_000) };
          const posted = { matchers, ...times, createdBy: 'x', comment: 'x' };
          const { silenceID } = (await notifier.request('POST', '/api/v2/silences', posted)) as { silenceID: string };
          const view = (await notifier.request('GET', `/api/v2/silence/${silenceID}`)) as SilenceView;
          expect(byName(view.matchers)).toEqual(byName(matchers));
          // Posting the returned silence again does not create another one.
          const { silenceID: sameID } = (await notifier.request('POST', '/api/v2/silences', {
            ...posted,
            id: silenceID,
            matchers: view.matchers,
            startsAt: (view as unknown as { startsAt: string }).startsAt,
          })) as { silenceID: string };
          expect(sameID).toBe(silenceID);
          const matching = { labels: Object.fromEntries([...labels, ['job', 'x']]) };
          const other = {
            labels: Object.fromEntries([...[...labels].map(([name, value]) => [name, `${value}!`]), ['job', 'x']]),
          };
          for (const [question, isSilenced] of [
            [matching, isEqual],
            [other, !isEqual],
          ] as const) {
            const { silencedBy } = (await notifier.request('POST', '/api/tocsin/v1/explain', question)) as Explanation;
            expect([question, silencedBy.some(({ id }) => id === silenceID)]).toEqual([question, isSilenced]);
          }
          await notifier.request('DELETE', `/api/v2/silence/${silenceID}`);
        },
      ),
      { numRuns: randomRuns(12) },
    );
  });

  it('with an invalid regular expression are rejected, and do not prevent the removal of others if they are in the state (AM#4724)', async () => {
    const run = await NotifierRun.start(started, config, { dataRetentionMs: 60_000, maintenanceIntervalMs: 10_000 });
    const { notifier } = run;
    await notifier.silence({ alertname: 'b' }, 30_000);
    const nowMs = notifier.clock.nowMs();
    const bad = {
      matchers: [{ name: 'alertname', value: '(', isRegex: true, isEqual: true }],
      startsAt: formatRfc3339Millis(nowMs),
      endsAt: formatRfc3339Millis(nowMs + 60_000),
      createdBy: 'x',
      comment: 'x',
    };
    await expect(notifier.request('POST', '/api/v2/silences', bad)).rejects.toThrow(/400/);
    // The state of an older version may contain such a silence.
    const table = notifier.store.textTable('silences');
    const [stored] = [...table.entries()];
    await notifier.halt();
    table.put('11111111-1111-4111-8111-111111111111', stored!.value.replace('"="', '"=~"').replace('"b"', '"("'));
    await notifier.start();
    await notifier.fire(['a', 'b']);
    await notifier.pass(20_000);
    expect(run.notifications).toEqual(['10s firing a']);
    await notifier.pass(200_000);
    expect(await notifier.request('GET', '/api/v2/silences')).toEqual([]);
  });
});

function byName<T extends { name: string }>(matchers: readonly T[]): T[] {
  return [...matchers].sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function silence(notifier: InProcessNotifier, alertname: string): Promise<string> {
  const response = await fetch(`${notifier.url}/api/v2/silences`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      matchers: [{ name: 'alertname', value: alertname, isRegex: false, isEqual: true }],
      startsAt: formatRfc3339Millis(notifier.clock.nowMs()),
      endsAt: formatRfc3339Millis(notifier.clock.nowMs() + 600_000),
      createdBy: 'test',
      comment: 'test',
    }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`POST silences: ${response.status} ${text}`);
  return (JSON.parse(text) as { silenceID: string }).silenceID;
}
