import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { BacktestView } from '@tocsin/cli/backtest/backtest-view';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { getPort } from '../support/get-port';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { PastMetrics } from './support/past-metrics';

/** Records one night with a whole notifier, and then backtests changes to its files. */

const MINUTE_MS = 60_000;

/** The night in UTC begins 20 minutes after the recording. */
const START_MS = Date.UTC(2026, 0, 5, 21, 40);
const at = (minute: number): number => START_MS + minute * MINUTE_MS;
const iso = (minute: number): string => new Date(at(minute)).toISOString();

const RULES = `
groups:
  - name: hosts
    rules:
      - { alert: HighCpu, expr: cpu > 90, labels: { team: web } }
      - { alert: DiskFull, expr: disk_free < 10, labels: { team: db } }
      - { record: job:errors, expr: sum(errors) }
      - { record: all:errors, expr: sum(job:errors) }
      - { alert: ManyErrors, expr: all:errors > 5 }
`;

const CONFIG = `
route:
  receiver: pager
  group_by: [alertname, instance]
  routes: [{ matchers: [team="gone"], receiver: blackhole }]
receivers:
  - { name: pager }
  - { name: blackhole }
  - { name: chat, webhook_configs: [{ url_file: /run/secrets/missing }] }
`;

const PROMETHEUS = `
rule_files: [rules.yml]
remote_write: [{ url: 'http://storage/write', bearer_token_file: /run/secrets/missing }]
alerting: { alert_relabel_configs: [{ action: drop, source_labels: [team], regex: none }] }
`;

/** When each rule's condition is true, in minutes. */
const FIRINGS = [
  { alertname: 'HighCpu', instance: 'web1', team: 'web', from: 2, to: 5 },
  { alertname: 'HighCpu', instance: 'web2', team: 'web', from: 8, to: 14 },
  { alertname: 'DiskFull', instance: 'db1', team: 'db', from: 22, to: 48 },
];

const started = new Started();
let sink: WebhookSink;
let notifier: ClockedNotifier;
let metrics: PastMetrics;
let onCall: string;

beforeAll(async () => {
  sink = await started.add(WebhookSink.start());
  onCall = `
people:
  alice: { contacts: [{ webhook: '${sink.url}alice' }] }
  bob: { contacts: [{ webhook: '${sink.url}bob' }] }
escalation_policies:
  pager:
    steps: [{ notify: [person: alice] }, { after: 10m, notify: [person: bob] }]
`;
  const directory = await started.add(new TempDirectory());
  const options = { onCallFile: directory.write('oncall.yml', onCall) };
  notifier = await started.add(new ClockedNotifier(new FakeClock(START_MS), options));
  await notifier.start(CONFIG);
  await recordNight();
  metrics = await started.add(PastMetrics.start({ fromMs: at(-180), toMs: at(60) }, measure));
}, 180_000);
afterAll(() => started.stopAll());
afterEach(() => vi.restoreAllMocks());

async function recordNight(): Promise<void> {
  const post = ({ from, to: _, ...labels }: (typeof FIRINGS)[number], endsAtMs: number) =>
    notifier.post([{ labels, startsAtMs: at(from), endsAtMs }]);
  const actions = [
    ...FIRINGS.map((firing) => ({ minute: firing.from, act: () => post(firing, at(600)) })),
    ...FIRINGS.map((firing) => ({ minute: firing.to, act: () => post(firing, at(firing.to)) })),
    { minute: 10, act: () => acknowledge('web2', 'alice', '') },
    { minute: 15, act: () => notifier.silence({ alertname: 'Backup' }, 12 * MINUTE_MS) },
    // A script sends this alert, which is still firing at the end.
    { minute: 16, act: () => notifier.fire(['Backup'], { instance: 'nas' }, 600 * MINUTE_MS) },
    { minute: 25, act: () => acknowledge('db1', 'bob', 'disk was full') },
    { minute: 51, act: () => notifier.halt() },
    { minute: 58, act: () => notifier.start() },
  ];
  for (const { minute, act } of actions.sort((a, b) => a.minute - b.minute)) {
    await notifier.passTo(at(minute));
    await act();
  }
}

async function acknowledge(instance: string, by: string, note: string): Promise<void> {
  const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
  const id = groups.find(({ labels }) => labels['instance'] === instance)?.id;
  await notifier.request('POST', `/api/tocsin/v1/groups/${id}/acknowledgement`, { by, note });
}

function measure(atMs: number): [Record<string, string>, number][] {
  return FIRINGS.map(({ alertname, instance, from, to }) => {
    const isBad = atMs >= at(from) && atMs < at(to);
    if (alertname === 'HighCpu') return [{ __name__: 'cpu', instance }, isBad ? 95 : 50];
    return [{ __name__: 'disk_free', instance }, isBad ? 5 : 50];
  });
}

/** Replacements in the files after the change. */
type Change = Readonly<Record<string, string>>;

function applyChange(text: string, change: Change): string {
  return Object.entries(change).reduce((result, [from, to]) => result.replace(from, to), text);
}

/** Runs the command. `flags` replace the usual ones, and an empty URL means none. `onBoth` also changes the base. */
async function backtest(change: Change, flags: Readonly<Record<string, string>> = {}, onBoth: Change = {}) {
  const directory = await started.add(new TempDirectory());
  mkdirSync(directory.file('base'));
  const files = { 'alertmanager.yml': CONFIG, 'oncall.yml': onCall, 'rules.yml': RULES, 'prometheus.yml': PROMETHEUS };
  for (const [name, text] of Object.entries(files)) {
    const base = applyChange(text, onBoth);
    directory.write(`base/${name}`, base);
    directory.write(name, applyChange(base, change));
  }
  vi.spyOn(process, 'cwd').mockReturnValue(directory.path);
  const all = {
    base: directory.file('base'),
    'config.file': directory.file('alertmanager.yml'),
    'oncall.file': directory.file('oncall.yml'),
    'prometheus.config.file': directory.file('prometheus.yml'),
    'notifier.url': notifier.url,
    'datasource.url': metrics.url,
    from: iso(0),
    to: iso(50),
    location: 'UTC',
    ...flags,
  };
  const args = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
  return tocsin('backtest', ...args);
}

async function backtestJson(change: Change, flags: Readonly<Record<string, string>> = {}, onBoth: Change = {}) {
  const { code, out, err } = await backtest(change, { ...flags, output: 'json' }, onBoth);
  expect(err).toBe('');
  const view = JSON.parse(out) as BacktestView;
  const pages = Object.fromEntries(view.receivers.map(({ name, pages }) => [name, `${pages.before} → ${pages.after}`]));
  return { code, view, pages };
}

describe('tocsin backtest', () => {
  it('reproduces the recorded pages, finds no difference without a change, and sends nothing', async () => {
    const sent = sink.arrivals.length;
    expect(await backtest({})).toEqual({
      code: 0,
      err: '',
      out: `From Mon 2026-01-05 21:40 UTC to Mon 2026-01-05 22:30 UTC: 4 alerts.
The base reproduces 5 of 5 recorded pages.

The change makes no difference to the numbers of alerts, pages, and notifications.
`,
    });
    expect(sink.arrivals).toHaveLength(sent);
  });

  const NOISY_AND_LOST = { 'cpu > 90,': 'cpu > 90, for: 10m,', 'team="gone"': 'team="db"' };

  it('shows the rows that differ, and exits with 3 for a lost alert', async () => {
    const { code, out } = await backtest(NOISY_AND_LOST);
    expect(out)
      .toBe(`From Mon 2026-01-05 21:40 UTC to Mon 2026-01-05 22:30 UTC: 4 alerts. 1 changed rule was evaluated again.
The base reproduces 5 of 5 recorded pages.

RECEIVER  PAGES  AT NIGHT  NOTIFICATIONS
alice     4 → 1  2 → 1     8 → 1

ALERT     FIRED  PAGES
HighCpu   2 → 0  2 → 0  1 of the 2 that no longer fire had been acknowledged
DiskFull  1      1 → 0

LOST: these alerts were acknowledged, would still fire, and would notify no one
  Mon 2026-01-05 22:02 UTC  DiskFull instance="db1" team="db"  acknowledged by bob: "disk was full"
                            now routed to "blackhole", which has no integrations
`);
    expect(code).toBe(3);
  });

  it('needs no metrics for a rule whose annotations change, or whose group is renamed', async () => {
    const change = { 'cpu > 90,': 'cpu > 90, annotations: { a: b },', 'name: hosts': 'name: machines' };
    const { code, view } = await backtestJson(change, { 'datasource.url': '' });
    expect({ code, changed: view.changedRules }).toEqual({ code: 0, changed: [] });
  });

  it('prints Markdown in which names and notes are code', async () => {
    const { out } = await backtest(NOISY_AND_LOST, { output: 'markdown' });
    expect(out).toContain(
      '| Receiver | Pages | At night | Notifications |\n| --- | --- | --- | --- |\n| `alice` | 4 → 1 |',
    );
    expect(out).toContain('`DiskFull instance="db1" team="db"`, acknowledged by `bob`: `"disk was full"`');
  });

  it('counts the night in the given time zone', async () => {
    const { view } = await backtestJson({}, { location: 'Europe/Berlin' });
    expect(view.receivers[0]).toMatchObject({ name: 'alice', atNight: { before: 4, after: 4 } });
  });

  it('acknowledges an alert that fires later as long after its first page as it really was', async () => {
    const later = { 'disk_free < 10,': 'disk_free < 10, for: 5m,' };
    // The real acknowledgement came 2m30s after the page.
    const inTime = await backtestJson({ ...later, 'after: 10m': 'after: 2m40s' });
    const tooLate = await backtestJson({ ...later, 'after: 10m': 'after: 2m20s' });
    const countPages = ({ view }: typeof inTime) =>
      view.alerts.find((row) => row.alertname === 'DiskFull')?.pages.after;
    expect([countPages(inTime), countPages(tooLate)]).toEqual([1, 2]);
  });

  it('says that the pages of alerts that never really fired are an upper bound', async () => {
    const { out } = await backtest({ 'DiskFull, expr: disk_free < 10': 'DiskAlmostFull, expr: disk_free < 20' });
    expect(out).toMatch(/DiskAlmostFull +0 → 1 +0 → 2\n/);
    expect(out).toContain('never really fired (1 here), so their pages are an upper bound');
  });

  it.each<[string, Change, string]>([
    ['relabeling', { 'regex: none': 'regex: db' }, 'now dropped by alert_relabel_configs'],
    ['a new label', { 'team: db': 'team: gone' }, 'now routed to "blackhole", which has no integrations'],
    [
      'an inhibition',
      { 'receivers:': 'inhibit_rules: [{ source_matchers: [instance=nas], target_matchers: [team=db] }]\nreceivers:' },
      'now inhibited by Backup',
    ],
    [
      'a wait that outlasts it',
      { 'team="gone"], receiver: blackhole': 'team="db"], receiver: chat, group_wait: 1h' },
      'now routed to "chat", but it ends before its notification',
    ],
  ])('loses an alert through %s', async (_, change, reason) => {
    const { code, view } = await backtestJson(change);
    expect(view.lost).toMatchObject([
      { labels: { team: 'db' }, startsAt: iso(22), acknowledgedBy: 'bob', reason: expect.stringContaining(reason) },
    ]);
    expect(code).toBe(3);
  });

  it('does not lose an alert whose recorded acknowledgement comes before its delayed first page', async () => {
    const { code, view } = await backtestJson({ 'team="gone"], receiver: blackhole': 'team="db"], group_wait: 5m' });
    expect(view.alerts).toContainEqual(
      expect.objectContaining({ alertname: 'DiskFull', pages: { before: 1, after: 0 } }),
    );
    expect({ code, lost: view.lost }).toEqual({ code: 0, lost: [] });
  });

  it.each<[string, Change, Change]>([
    [
      'whose rule is renamed, while its route is not',
      {
        'receiver: pager': 'receiver: blackhole',
        'team="gone"], receiver: blackhole': 'alertname=DiskFull], receiver: pager',
      },
      { 'alert: DiskFull': 'alert: DiskIsFull' },
    ],
    [
      'whose label changes, although another rule of that name notifies someone',
      {
        '- { record: job': '- { alert: DiskFull, expr: disk_free < 20, labels: { team: web } }\n      - { record: job',
      },
      { 'team: db': 'team: gone' },
    ],
    [
      'that is acknowledged before its first page in the base',
      { 'group_by:': 'group_wait: 5m\n  group_by:' },
      { 'team="gone"': 'team="db"' },
    ],
  ])('loses an alert %s', async (_, onBoth, change) => {
    const { code, view } = await backtestJson(change, {}, onBoth);
    expect({ code, lost: view.lost }).toMatchObject({ code: 3, lost: [{ labels: { alertname: 'DiskFull' } }] });
  });

  it('does not blame the change for an alert that notifies nobody in the base either', async () => {
    const { code, out } = await backtest({}, {}, { 'team="gone"], receiver: blackhole': 'team="db"], group_wait: 1h' });
    expect(out).toContain('What could be tested makes no difference.');
    expect(code).toBe(0);
  });

  it('is inconclusive without the on-call file, and says so', async () => {
    const { code, out } = await backtest({ 'team="gone"': 'team="db"' }, { 'oncall.file': '' });
    expect(out).toMatch(/INCONCLUSIVE: .*\n +Backup +it paged people, but the base has none; add --oncall.file\n/);
    expect(code).toBe(4);
  });

  it('is inconclusive without a timeline if the base notifies no one', async () => {
    const { code, out } = await backtest({}, { 'oncall.file': '', 'notifier.url': '', output: 'markdown' });
    expect(out).toMatch(/\*\*Inconclusive:.*\n\n- `DiskFull`: the base notifies no one/);
    expect(code).toBe(4);
  });

  it.each<[string, Change, string[]]>([
    ['its route', { 'group_wait: 1h': 'group_wait: 2h' }, ['DiskFull']],
    ['its escalation policy', { 'after: 10m': 'after: 11m' }, ['DiskFull']],
    ['its rule', { 'disk_free < 10': 'disk_free < 9' }, ['DiskFull']],
    ['its inhibition', { 'receivers:': 'inhibit_rules: [{ target_matchers: [team=db] }]\nreceivers:' }, ['DiskFull']],
    ['only other alerts', { 'routes: [': 'routes: [{ matchers: [team=web], group_wait: 40s }, ' }, []],
  ])('checks whether a page that the base lacks matters for a change to %s', async (_, change, names) => {
    const { code, view } = await backtestJson(
      change,
      {},
      { 'team="gone"], receiver: blackhole': 'team="db"], group_wait: 1h' },
    );
    expect(view.inconclusive.map(({ alertname }) => alertname)).toEqual(names);
    expect(code).toBe(names.length > 0 ? 4 : 0);
  });

  it('exits with 0 if nothing fired, and says that nothing was compared', async () => {
    const { code, out } = await backtest({ 'team="gone"': 'team="db"' }, { to: iso(1) });
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('nothing was compared') });
  });

  it('names the labels that only the recorded alerts of a replayed rule have', async () => {
    const { out } = await backtest({ 'cpu > 90': 'cpu > 91' }, {}, { ', labels: { team: web }': '' });
    expect(out).toContain('The replayed alerts lack labels that the real ones had (team)');
  });

  it('loses an alert through a route that matches a label which the replay lacks', async () => {
    const change = { 'disk_free < 10': 'disk_free < 9', 'team="gone"': 'team="db"' };
    const { code, view } = await backtestJson(change, {}, { ', labels: { team: db }': '' });
    expect({ code, lost: view.lost }).toMatchObject({ code: 3, lost: [{ labels: { alertname: 'DiskFull' } }] });
  });

  it('does not give back a label that the change removes', async () => {
    const onBoth = { 'team="gone"': 'team="", alertname=DiskFull' };
    const { code, view } = await backtestJson({ ', labels: { team: db }': '' }, {}, onBoth);
    expect({ code, lost: view.lost }).toMatchObject({ code: 3, lost: [{ labels: { alertname: 'DiskFull' } }] });
  });

  describe('with metrics on which the base does not fire an acknowledged alert', () => {
    const onBoth = { 'disk_free < 10': 'disk_free < 2' };
    const change = { 'disk_free < 2': 'disk_free < 1' };

    it('still loses it through a route', async () => {
      const { code, view } = await backtestJson({ ...change, 'team="gone"': 'team="db"' }, {}, onBoth);
      const alerts = [{ labels: { alertname: 'DiskFull' }, startsAt: iso(22) }];
      expect({ code, ...view }).toMatchObject({ code: 3, lost: alerts, unreproduced: alerts });
    });

    it('says that the change to its rule is untested', async () => {
      const { code, out } = await backtest(change, {}, onBoth);
      expect(out).toContain("DiskFull  the base's rule doesn't reproduce it; check --datasource.url and --base");
      expect(out).toContain('What could be tested makes no difference.');
      expect(code).toBe(4);
    });

    it.each<[string, Change, number]>([
      ['once if the changed rule fires it', { 'disk_free < 2': 'disk_free < 10' }, 1],
      ['as gone if its rule is deleted', { '- { alert: DiskFull': '# { alert: DiskFull' }, 0],
    ])('counts it %s', async (_, ruleChange, after) => {
      const { view } = await backtestJson(ruleChange, {}, onBoth);
      expect(view.alerts.find(({ alertname }) => alertname === 'DiskFull')?.fired).toEqual({ before: 1, after });
    });
  });

  it('exits with 1 if the patterns of the rule files match nothing', async () => {
    const { code, err } = await backtest({ 'team: db': 'team: gone' }, {}, { '[rules.yml]': "['/nowhere/*.yml']" });
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('match no rules on either side') });
  });

  it('replays all rules without a notifier', async () => {
    const { pages, view } = await backtestJson({ 'cpu > 90': 'cpu > 99' }, { 'notifier.url': '' });
    expect(pages).toEqual({ alice: '3 → 1', bob: '1 → 1' });
    expect(view).toMatchObject({ check: null, changedRules: ['HighCpu'], replayedRules: 3 });
  });

  it('counts nothing from before the period, but knows the alerts that are open then', async () => {
    const { pages, view } = await backtestJson({ 'disk_free < 10': 'disk_free < 9' }, { from: iso(30) });
    expect({ pages, check: view.check }).toMatchObject({
      pages: { bob: '1 → 1' },
      check: { recorded: 1, reproduced: 1 },
    });
    expect(view.alerts).toContainEqual(
      expect.objectContaining({ alertname: 'DiskFull', pages: { before: 0, after: 0 } }),
    );
  });

  it.each<[string, Change, string, string, number]>([
    ['whose series have no data', { 'cpu > 90': 'cpus > 90' }, 'HighCpu', 'no series for cpus', 4],
    ['that reads a changed recording rule', { 'sum(errors)': 'max(errors)' }, 'ManyErrors', 'rule job:errors', 0],
    ['whose query fails', { 'cpu > 90': 'cpu * on () cpu' }, 'HighCpu', 'it failed: .*duplicate series', 1],
  ])('lists a rule %s as not tested, and keeps its recorded alerts', async (_, change, alertname, reason, exitCode) => {
    const { code, view, pages } = await backtestJson(change);
    expect(view.notTested).toMatchObject([{ alertname, reason: expect.stringMatching(reason) }]);
    expect(view.alerts.map((row) => row.alertname)).not.toContain(alertname);
    expect({ code, alice: pages['alice'] }).toEqual({ code: exitCode, alice: '4 → 4' });
  });

  it('lists a rule that is not PromQL and never fires as not tested', async () => {
    const empty = createServer(({ url = '' }, response) => {
      const resultType = url.endsWith('_range') ? 'matrix' : 'vector';
      response.end(JSON.stringify({ status: 'success', data: { resultType, result: [] } }));
    });
    await new Promise<void>((resolve) => empty.listen(0, '127.0.0.1', resolve));
    const flags = { 'rule.language': 'any', 'datasource.url': `http://127.0.0.1:${getPort(empty.address())}` };
    const { view } = await backtestJson({ 'cpu > 90': 'cpus default 0 > 90' }, flags).finally(() => empty.close());
    expect(view.notTested).toMatchObject([{ alertname: 'HighCpu', reason: expect.stringContaining("isn't PromQL") }]);
  });

  it('shortens the period to the timeline, and names the downtime', async () => {
    const { out } = await backtest({}, { from: iso(-600), to: iso(60) });
    expect(out).toContain('From Mon 2026-01-05 21:40 UTC to');
    expect(out).toContain('The timeline begins only on Mon 2026-01-05 21:40 UTC.');
    expect(out).not.toContain('retention');
    expect(out).toMatch(/No notifier was running from Mon 2026-01-05 22:3[01] UTC to Mon 2026-01-05 22:38 UTC/);
  });

  it('shortens the period to the metrics', async () => {
    const { out } = await backtest({}, { from: iso(-600), 'notifier.url': '' });
    expect(out).toContain('The metrics begin only on Mon 2026-01-05 18:40 UTC.');
    expect(out).not.toContain('retention');
  });

  it.each<[string, Change, Record<string, string>, RegExp]>([
    [
      'an invalid file',
      { 'receiver: pager': 'receiver: pagers' },
      {},
      /\nafter: \S+alertmanager.yml:3:13: undefined rec/,
    ],
    ['an invalid rule', { 'cpu > 90': 'cpu >' }, {}, /\nafter: \S+rules.yml: 5:33: /],
    [
      'missing files',
      {},
      { base: '/nowhere' },
      /\nbefore: \/nowhere\/alertmanager.yml:1:1: .*\nbefore: .*prometheus.yml/,
    ],
    [
      'a changed rule without metrics',
      { 'cpu > 90': 'cpu > 9' },
      { 'datasource.url': '' },
      /HighCpu .*--datasource.url/,
    ],
    ['no source of alerts', {}, { 'datasource.url': '', 'notifier.url': '' }, /add --notifier.url/],
    ['a start after the end', {}, { from: iso(51) }, /--from must be before --to/],
    ['a period before the timeline', {}, { from: iso(-9), to: iso(-1) }, /the timeline begins only after.*--to$/m],
    ['an unknown time zone', {}, { location: 'Mars/Olympus' }, /--location: unknown time zone Mars\/Olympus/],
    ['a file without a copy in the base', {}, { 'oncall.file': '/etc/oncall.yml' }, /outside the current directory/],
  ])('exits with 1 for %s', async (_, change, flags, message) => {
    expect(await backtest(change, flags)).toEqual({ code: 1, out: '', err: expect.stringMatching(message) });
  });
});
