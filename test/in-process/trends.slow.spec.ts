import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import type { Labels } from '@tocsin/labels/label-set';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

/** An evaluator with one rule. The free space of `dbN` has fallen by one point a minute, to N%. */
class FakeEvaluator {
  firing: Labels[] = [];
  /** The series that only range queries return. */
  quiet: Labels[] = [];
  rule: object = {};
  datasource: 'works' | 'hangs' | 'fails' = 'works';
  readonly requests: URL[] = [];
  hangingCount = 0;

  async get(path: string, signal: AbortSignal): Promise<{ status: number; body: string }> {
    const url = new URL(path, 'http://evaluator');
    if (!path.startsWith('/api/v1/')) return { status: 404, body: '' };
    this.requests.push(url);
    if (url.pathname === '/api/v1/rules') return toResponse(this.listRules());
    if (this.datasource === 'fails') return { status: 503, body: '' };
    if (this.datasource === 'hangs') {
      this.hangingCount++;
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      this.hangingCount--;
      signal.throwIfAborted();
    }
    return toResponse(this.query(url.searchParams));
  }

  private listRules(): object {
    const alerts = this.firing.map((labels) => ({ labels: { alertname: 'DiskFull', ...labels }, state: 'firing' }));
    const annotations = { summary: '{{ $value | humanizePercentage }} free' };
    const rule = { type: 'alerting', name: 'DiskFull', query: 'free < 0.1', labels: {}, annotations, alerts };
    return { groups: [{ interval: 15, rules: [{ ...rule, evaluationTime: 0.01, ...this.rule }] }] };
  }

  private query(params: URLSearchParams): object {
    const end = Number(params.get('time') ?? params.get('end'));
    const sample = ({ instance = 'db0' }: Labels, minutesAgo: number) => [
      end - 60 * minutesAgo,
      String((Number.parseInt(instance.slice('db'.length)) + minutesAgo) / 100),
    ];
    if (params.has('time')) {
      return { resultType: 'vector', result: this.firing.map((metric) => ({ metric, value: sample(metric, 0) })) };
    }
    const listValues = (metric: Labels) => Array.from({ length: 61 }, (_, minute) => sample(metric, 60 - minute));
    const result = [...this.quiet, ...this.firing].map((metric) => ({ metric, values: listValues(metric) }));
    return { resultType: 'matrix', result };
  }
}

function toResponse(data: object) {
  return { status: 200, body: JSON.stringify({ status: 'success', data }) };
}

interface Setup {
  readonly global?: object;
  readonly route?: object;
  readonly receiver?: (url: string) => object;
  readonly options?: Partial<NotifierOptions>;
}

const toDiscord = (url: string, settings: object = {}) => ({
  template_language: 'handlebars',
  discord_configs: [{ webhook_url: url, ...settings }],
});
const toWebhook = (url: string) => ({
  template_language: 'handlebars',
  webhook_configs: [{ url, payload: { text: 'trend {{message.trend.line}}' } }],
});

async function start({
  global,
  route,
  receiver = (url) => ({ discord_configs: [{ webhook_url: url }] }),
  options,
}: Setup = {}) {
  const evaluator = new FakeEvaluator();
  const clock = new FakeClock(NOON_MS);
  const notifier = await started.add(new ClockedNotifier(clock, { evaluator: () => evaluator, ...options }));
  const messages: { seconds: number; text: string }[] = [];
  const peer = await started.add(
    HttpPeer.start(({ body }, response) => {
      messages.push({ seconds: (clock.nowMs() - NOON_MS) / 1_000, text: body });
      response.end();
    }),
  );
  const timers = { group_wait: '30s', group_interval: '1m', repeat_interval: '3m' };
  const receivers = [{ name: 'team', ...receiver(peer.origin()) }];
  await notifier.start(JSON.stringify({ global, route: { receiver: 'team', ...timers, ...route }, receivers }));
  return {
    evaluator,
    notifier,
    messages,
    async fire(series: readonly Labels[], fields: object = {}): Promise<void> {
      evaluator.firing.push(...series);
      const times = { startsAt: new Date(clock.nowMs()), endsAt: new Date(clock.nowMs() + HOUR_MS) };
      const alerts = series.map((labels) => ({ labels: { alertname: 'DiskFull', ...labels }, ...times, ...fields }));
      await notifier.request('POST', '/api/v2/alerts', alerts);
    },
    /** Returns the time and the trends of each message, such as `30s 61% → 1%`. */
    listTrends: () =>
      messages.map(({ seconds, text }) => [`${seconds}s`, ...(text.match(/\d{1,3}% → \d+%/g) ?? [])].join(' ')),
    async countOutcomes(): Promise<Record<string, number>> {
      const metrics = await (await fetch(`${notifier.url}/metrics`)).text();
      const rows = metrics.matchAll(/^tocsin_trend_loads_total\{outcome="(\w+)"\} ([1-9]\d*)/gm);
      return Object.fromEntries(rows.map(([, outcome = '', count]) => [outcome, Number(count)]));
    },
  };
}

const DB1 = { instance: 'db1' };
const listHosts = (length: number, first = 1) => Array.from({ length }, (_, at) => ({ instance: `db${first + at}` }));

describe('a trend', () => {
  it('is that of the first new alert, and is absent from reminders and resolved messages', async () => {
    const { notifier, fire, listTrends, countOutcomes } = await start();
    await notifier.silence({ instance: 'db2' });
    await fire([DB1, ...['db4', 'db3', 'db2'].map((instance) => ({ instance, severity: 'critical' }))]);
    await notifier.pass(MINUTE_MS);
    await fire([{ instance: 'db5' }]);
    await notifier.pass(MINUTE_MS);
    await notifier.resolve(['DiskFull'], { instance: 'db5' });
    await notifier.pass(5 * MINUTE_MS);
    expect(listTrends()).toEqual(['30s 63% → 3%', '90s 65% → 5%', '150s', '390s']);
    expect(await countOutcomes()).toEqual({ loaded: 2 });
  });

  it("is drawn in the email that pages a person, in the schedule's time zone and with an escaped name", async () => {
    const smtp = await started.add(SmtpPeer.start());
    const onCall = {
      people: { alice: { contacts: [{ email: 'alice@example.org' }] } },
      schedules: { team: { location: 'Asia/Tokyo', rotations: [{ people: ['alice'], start: '2026-01-01 09:00' }] } },
      escalation_policies: { team: { steps: [{ notify: [{ schedule: 'team' }] }] } },
    };
    const onCallFile = (await started.add(new TempDirectory())).write('oncall.yml', JSON.stringify(onCall));
    const global = { smtp_smarthost: `127.0.0.1:${smtp.port}`, smtp_from: 't@example.org', smtp_require_tls: false };
    const { notifier, fire, listTrends } = await start({ global, receiver: toWebhook, options: { onCallFile } });
    await fire([{ instance: 'db1<i>' }, { instance: 'db2' }]);
    await notifier.pass(MINUTE_MS);
    const { html = '', text } = smtp.mails[0]!.parsed;
    expect(html).toMatch(/db1&lt;i&gt;: <b[^>]*>1%<\/b>\s+at 21:00, from 61%\. Fires below 10%\./);
    expect(html.match(/bgcolor="#e5484d"/g)).toHaveLength(4);
    expect(text).toMatch(/^db1<i>: [▁-▇]{12} 61% → 1% in 1h$/m);
    expect(listTrends(), 'the webhook').toEqual(['30s']);
  });

  it.each<[what: string, evaluator: Partial<FakeEvaluator>, alert: object, outcome: string]>([
    ['a datasource that hangs', { datasource: 'hangs' }, {}, 'timeout'],
    ['a datasource that fails', { datasource: 'fails' }, {}, 'failed'],
    ['a slow rule', { rule: { evaluationTime: 2 } }, {}, 'too_costly'],
    ['a rule without an inequality', { rule: { query: 'free == 0' } }, {}, 'unsuitable'],
    ["another server's labels", {}, { labels: { alertname: 'DiskFull', ...DB1, cluster: 'us' } }, 'not_found'],
    ["another server's expression", {}, { generatorURL: 'http://other/graph?g0.expr=used>1' }, 'not_found'],
    // Any sender can make a link costly to parse. A parser would have found this one unsuitable.
    ['a link that must not be parsed', {}, { generatorURL: 'http://other/graph?g0.expr=>>' }, 'not_found'],
    [
      'two series that could be its own',
      { rule: { labels: { instance: '{{ $value }}' } }, quiet: [{ instance: 'db2' }] },
      {},
      'not_found',
    ],
  ])('is left out for %s, and the notification is on time', async (_, behavior, alert, outcome) => {
    const { evaluator, notifier, fire, listTrends, countOutcomes } = await start({ route: { group_wait: '2s' } });
    Object.assign(evaluator, behavior);
    await fire([DB1], alert);
    await notifier.pass(2 * MINUTE_MS);
    expect(listTrends()).toEqual(['2s']);
    expect(await countOutcomes()).toEqual({ [outcome]: 1 });
  });

  it.each<[string, Setup]>([
    ['if trends are off', { options: { hasTrends: false } }],
    ['without a group_wait', { route: { group_wait: '0s' } }],
    ['for a Go template', { receiver: (url) => ({ discord_configs: [{ webhook_url: url, title: 'Own' }] }) }],
    ['for a webhook', { receiver: toWebhook }],
    ['for a text without it', { receiver: (url) => toDiscord(url, { message: '{{message.summary}}' }) }],
  ])("isn't loaded %s", async (_, setup) => {
    const { evaluator, notifier, fire, messages } = await start(setup);
    await fire([DB1]);
    await notifier.pass(MINUTE_MS);
    expect(messages).toHaveLength(1);
    expect(evaluator.requests).toEqual([]);
  });

  it.each([
    ['is a field for templates', 100, '30s 61% → 1%'],
    ['is dropped before a text is cut', 4_080, '30s'],
  ])('%s', async (_, length, expected) => {
    const message = `{{message.trend.line}} ${'x'.repeat(length)} end`;
    const { notifier, fire, listTrends, messages } = await start({ receiver: (url) => toDiscord(url, { message }) });
    await fire([DB1]);
    await notifier.pass(MINUTE_MS);
    expect(listTrends()).toEqual([expected]);
    expect(messages[0]?.text).toContain('x end');
  });

  it("doesn't hide a template's mistake", async () => {
    const receiver = (url: string) => toDiscord(url, { message: '{{message.trend.lines}}' });
    const { notifier, fire, messages } = await start({ receiver });
    await fire([DB1]);
    await notifier.pass(MINUTE_MS);
    expect(messages[0]?.text).toContain('did you mean');
  });

  it('is forgotten when its alert fires again', async () => {
    const { evaluator, notifier, fire, listTrends } = await start();
    await fire([DB1]);
    await notifier.pass(MINUTE_MS);
    await notifier.resolve(['DiskFull'], DB1);
    await notifier.pass(MINUTE_MS);
    evaluator.datasource = 'fails';
    await fire([DB1]);
    await notifier.pass(MINUTE_MS);
    expect(listTrends()).toEqual(['30s 61% → 1%', '90s', '150s']);
  });

  it('says when it ends if it is minutes old', async () => {
    const { notifier, fire, messages } = await start({ route: { group_wait: '5m' } });
    await fire([DB1]);
    await notifier.pass(6 * MINUTE_MS);
    expect(messages[0]?.text).toMatch(/1% in 1h until \d\d:\d\d/);
  });

  it('is forgotten after 15 minutes', async () => {
    const { notifier, fire, listTrends, countOutcomes } = await start({ route: { group_wait: '16m' } });
    await fire([DB1]);
    await notifier.pass(17 * MINUTE_MS);
    expect(listTrends()).toEqual(['960s']);
    expect(await countOutcomes()).toEqual({ loaded: 1 });
  });
});

describe('a storm', () => {
  const route = { group_by: ['instance'], group_wait: '5m' };

  it('causes 30 loads a minute, each with 60 steps', async () => {
    const { evaluator, notifier, fire, countOutcomes } = await start({ route });
    for (let wave = 0; wave < 5; wave++) {
      await fire(listHosts(40, 40 * wave));
      await notifier.pass(10_000);
    }
    await notifier.pass(MINUTE_MS);
    expect(await countOutcomes()).toEqual({ loaded: 30, limited: 170 });
    expect(evaluator.requests).toHaveLength(3 * 30);
    const { start: from, end, step } = Object.fromEntries(evaluator.requests.at(-1)!.searchParams);
    expect((Number(end) - Number(from)) / Number(step)).toBe(60);

    await fire(listHosts(1, 200));
    await notifier.pass(10_000);
    expect(await countOutcomes()).toMatchObject({ loaded: 31 });
  });

  it('leaves four queries hanging for five seconds, and queues none', async () => {
    const { evaluator, notifier, fire, countOutcomes } = await start({ route });
    evaluator.datasource = 'hangs';
    await fire(listHosts(40));
    await notifier.pass(6_500);
    expect(evaluator.hangingCount).toBe(4);
    await notifier.pass(1_000);
    expect(evaluator.hangingCount).toBe(0);
    expect(await countOutcomes()).toEqual({ timeout: 4, limited: 36 });
  });

  it('of alerts that can have no trend leaves the loads to others', async () => {
    const { notifier, fire, countOutcomes } = await start({ route });
    await fire(listHosts(30, 2), { generatorURL: 'http://evaluator/graph?g0.expr=up==0' });
    await notifier.pass(10_000);
    await fire([DB1]);
    await notifier.pass(10_000);
    expect(await countOutcomes()).toEqual({ unsuitable: 30, loaded: 1 });
  });

  it("of pending alerts isn't read from Prometheus", async () => {
    const rules = toResponse({ groups: [] }).body.padEnd(5 * 1024 * 1024);
    const prometheus = await started.add(
      HttpPeer.start(({ target }, response) =>
        target.includes('rule_name') ? response.end(rules) : response.writeHead(404).end(),
      ),
    );
    const { notifier, fire, countOutcomes } = await start({ options: { evaluator: () => [prometheus.origin()] } });
    await fire([DB1]);
    await notifier.pass(3_000);
    await expect.poll(countOutcomes, { timeout: 20_000 }).toEqual({ failed: 1 });
  });

  it('of more than 1,000 alerts of a rule causes no load', async () => {
    const { notifier, fire, countOutcomes } = await start();
    await fire(listHosts(1_001));
    await notifier.pass(10_000);
    expect(await countOutcomes()).toEqual({ too_costly: 1 });
  });
});
