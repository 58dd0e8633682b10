import { afterEach, describe, expect, it } from 'vitest';
import { startWebhookServer, webhookBody, type WebhookServer, formatWebhook } from './webhook-printer';

describe('startWebhookServer', () => {
  let server: WebhookServer;
  let printed = '';

  const start = async (address: string) => {
    printed = '';
    server = await startWebhookServer(address, (text) => (printed += text));
    return `http://${server.address}/hook`;
  };
  afterEach(() => server.stop());

  it('prints a webhook and accepts it', async () => {
    const url = await start('127.0.0.1:0');
    const response = await fetch(url, { method: 'POST', body: JSON.stringify({ receiver: 'r', alerts: [] }) });
    expect(response.status).toBe(200);
    expect(printed).toContain('to r');
  });

  it("prints the quick start's message without control characters", async () => {
    const body = JSON.stringify({ receiver: 'r', state: 'firing', title: 'Down', text: 'one\ntwo\u001b' });
    await fetch(await start('127.0.0.1:0'), { method: 'POST', body });
    expect(printed).toContain('[FIRING]  to r\n  Down\n  one\n  two');
    expect(printed).not.toContain('\u001b');
  });

  it.each([['no JSON'], ['{"alerts":3}'], ['[]']])('rejects %s', async (body) => {
    const response = await fetch(await start('127.0.0.1:0'), { method: 'POST', body });
    expect([response.status, printed]).toEqual([400, '']);
  });

  it('responds to health checks', async () => expect((await fetch(await start('127.0.0.1:0'))).status).toBe(200));

  it('names the address that is in use', async () => {
    await start('127.0.0.1:0');
    await expect(startWebhookServer(server.address, () => {})).rejects.toThrow(
      new RegExp(`cannot listen on ${server.address} for webhooks: the port is in use`),
    );
  });
});

const text = (body: object) => formatWebhook(webhookBody.parse(body), '12:00:00');

describe('formatWebhook', () => {
  it('does not call alerts resolved that have timed out with no data', () => {
    const alerts = [
      { status: 'resolved', labels: { alertname: 'Full' }, annotations: { tocsin_no_data: 'no data for one hour' } },
      { status: 'resolved', labels: { alertname: 'Slow' }, resolution: '71, threshold 80' },
    ];
    expect(
      text({ receiver: 'team', status: 'resolved', notification_reason: 'no data', alerts }).split('\n', 4),
    ).toEqual([
      '12:00:00  [UNKNOWN]  1 unknown, 1 resolved  to team (no data)',
      '  group (all alerts of the route)',
      '  unknown  Full (no data for one hour)',
      '  resolved Slow (71, threshold 80)',
    ]);
  });

  it('shows receiver and reason, and one line for each alert', () => {
    const printed = text({
      receiver: 'team',
      status: 'firing',
      notification_reason: 'new alerts added',
      groupLabels: { job: 'node' },
      alerts: [
        {
          status: 'firing',
          labels: { alertname: 'Full', job: 'node', disk: 'a b' },
          annotations: { summary: 'It is full' },
        },
        { status: 'firing', labels: { alertname: 'Slow', job: 'node' }, annotations: {}, acknowledgedBy: 'alice' },
        { status: 'resolved', labels: { alertname: 'Down', job: 'node' }, annotations: {} },
      ],
    });
    expect(printed.split('\n')).toEqual([
      '12:00:00  [FIRING]  2 firing, 1 resolved  to team (new alerts added)',
      '  group job="node"',
      '  firing   Full disk="a b": It is full',
      '  firing   Slow (acknowledged by alice)',
      '  resolved Down',
      '',
      '',
    ]);
  });

  it.each([
    ['looking at it', '(acknowledged by bob: looking at it)'],
    ['', '(acknowledged by bob)'],
  ])('shows who acknowledged, with the note %j', (note, shown) => {
    const printed = text({ notification_reason: 'acknowledged', acknowledgement: { by: 'bob', note } });
    expect(printed).toContain(` ${shown}\n`);
  });

  it('says why someone is paged', () => {
    expect(text({ why: 'You are on call for db.' }).split('\n')[1]).toBe('  You are on call for db.');
  });

  it('accepts missing fields', () => {
    expect(text({ alerts: [{}] })).toContain('1 firing');
    expect(text({})).toContain('(all alerts of the route)');
  });

  it('shows the number of truncated alerts', () => expect(text({ truncatedAlerts: 3 })).toContain('and 3 more'));

  it('removes control characters', () => {
    const printed = text({
      groupLabels: { a: '\u001b[2J' },
      alerts: [{ annotations: { summary: 'a\n\u001b]0;b\u0007' } }],
    });
    expect(printed.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  });
});
