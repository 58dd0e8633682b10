import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeServer } from '../testing/fake-server';

const ACTIVE = 'GET /api/v2/alerts?active=true&silenced=false&inhibited=false';

const alert = (alertname: string, labels: object = {}, fields: object = {}) => ({
  fingerprint: alertname,
  labels: { alertname, instance: 'db1', ...labels },
  annotations: {},
  startsAt: '2026-01-05T11:55:00Z',
  status: { state: 'active' },
  ...fields,
});

let notifier: FakeServer;
beforeEach(async () => (notifier = await FakeServer.start()));
afterEach(() => notifier.stop());

describe('tocsin alert list', () => {
  it('shows severity, target, state, and age, the most urgent first', async () => {
    vi.setSystemTime('2026-01-05T12:00:00Z');
    onTestFinished(() => void vi.useRealTimers());
    const critical = { severity: 'critical' };
    notifier.responses = {
      'GET /api/v2/alerts?active=true&silenced=true&inhibited=true': [
        alert('Backup', critical, { status: { state: 'suppressed', silencedBy: ['id'] } }),
        alert('Cache', critical, { status: { state: 'suppressed', inhibitedBy: ['f'] } }),
        alert('Cron', critical),
        alert('Clock', { severity: 'info' }, { startsAt: '2026-01-02T00:00:00Z' }),
        alert('Load', {}, { annotations: { tocsin_no_data: 'target db1 is down' } }),
        alert('Disk', critical),
        alert('Outage', { severity: 'page' }, { annotations: { summary: 'It is\nbad' } }),
      ],
      'GET /api/tocsin/v1/groups/alert-states': {
        acknowledged: [{ acknowledgement: { by: 'bob', at: 1 }, fingerprints: ['Disk'] }],
        muted: ['Cron'],
      },
    };
    expect((await notifier.tocsin('alert', 'list', '-a', '-s', '-i')).out.split('\n')).toEqual([
      'SEVERITY  ALERT   TARGET  STATE                AGE  SUMMARY',
      'page      Outage  db1     firing               5m   It is bad',
      'critical  Disk    db1     acknowledged by bob  5m',
      '-         Load    db1     firing (no data)     5m   (no data: target db1 is down)',
      'info      Clock   db1     firing               3d',
      'critical  Backup  db1     silenced             5m',
      'critical  Cache   db1     inhibited            5m',
      'critical  Cron    db1     muted                5m',
      '',
    ]);
  });

  it('adds the labels that tell alerts on the same target apart, even for an Alertmanager', async () => {
    const alerts = ['q10', 'q9'].map((shard) => alert('Backlog', { shard, job: 'mq' }));
    notifier.responses = { [ACTIVE]: [...alerts, alert('Backlog', { instance: 'db2', shard: 'q1' })] };
    const { code, out, err } = await notifier.tocsin('alert');
    expect([code, err]).toEqual([0, '']);
    expect(out.match(/db\d( \S+)*/g)).toEqual(['db1 shard=q9', 'db1 shard=q10', 'db2']);
  });

  it('tells apart alerts that differ only at the end of a long label', async () => {
    notifier.responses = { [ACTIVE]: ['one', 'two'].map((end) => alert('Slow', { sql: 'x'.repeat(200) + end })) };
    expect((await notifier.tocsin('alert')).out).toMatch(/one .*\n.*two /);
  });

  it('does not let a label control the terminal or reverse the rest of its row', async () => {
    notifier.responses = { [ACTIVE]: [alert('A', { instance: 'a\u001b[2J\u202eb\u2028c' })] };
    expect((await notifier.tocsin('alert')).out).toContain('  a [2J b c  firing');
  });

  it("prints the server's JSON, oldest first", async () => {
    const all = [alert('Late', { severity: 'page' }), alert('Early', {}, { startsAt: '2026-01-01T00:00:00Z' })];
    notifier.responses = { [ACTIVE]: all };
    expect(JSON.parse((await notifier.tocsin('alert', 'query', '-o', 'json')).out)).toEqual(all.toReversed());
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
