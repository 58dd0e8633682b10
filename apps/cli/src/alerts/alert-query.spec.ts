import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from '../testing/fake-server';

const alert = (alertname: string, startsAt: string, state = 'active') => ({
  labels: { alertname, host: 'a' },
  annotations: { summary: `${alertname} is\nbad` },
  startsAt,
  status: { state },
});

let notifier: FakeServer;
beforeEach(async () => (notifier = await FakeServer.start()));
afterEach(() => notifier.stop());

describe('tocsin alert query', () => {
  it('lists active alerts, the oldest first', async () => {
    const all = [alert('Late', '2026-01-02T01:00:00+01:00'), alert('Early', '2026-01-01T00:00:00.123Z')];
    notifier.responses = { 'GET /api/v2/alerts?active=true&silenced=false&inhibited=false': all };
    expect(await notifier.tocsin('alert', 'query')).toEqual({
      code: 0,
      out: [
        'Alertname  Starts At                Summary       State',
        'Early      2026-01-01 00:00:00 UTC  Early is bad  active',
        'Late       2026-01-02 00:00:00 UTC  Late is bad   active',
        '',
      ].join('\n'),
      err: '',
    });
    const { out } = await notifier.tocsin('alert', 'query', '-o', 'json');
    expect(JSON.parse(out)).toEqual([...all].reverse());
  });

  it('lists a more severe alert before an older one', async () => {
    const outage = { ...alert('Outage', '2026-01-02T00:00:00Z'), labels: { alertname: 'Outage', severity: 'page' } };
    const all = [alert('Early', '2026-01-01T00:00:00Z'), outage];
    notifier.responses = { 'GET /api/v2/alerts?active=true&silenced=false&inhibited=false': all };
    expect((await notifier.tocsin('alert', 'query')).out).toMatch(/^Outage.*\nEarly/m);
  });

  it.each([
    [['-s', '-i'], 'active=false&silenced=true&inhibited=true'],
    [['-a', '-s', '-r', 'team.*'], 'active=true&silenced=true&inhibited=false&receiver=team.*'],
    [
      ['X', 'host!~b'],
      'active=true&silenced=false&inhibited=false&filter=alertname%3D%22X%22&filter=host%21%7E%22b%22',
    ],
  ])('asks with %j for %s', async (argv, query) => {
    notifier.responses = { [`GET /api/v2/alerts?${query}`]: [] };
    expect(await notifier.tocsin('alert', 'query', ...argv)).toMatchObject({ code: 0 });
  });
});
