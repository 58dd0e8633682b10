import type { Alert } from '@tocsin/api/live-events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { acknowledgeAlerts, unacknowledge, undoAcknowledgement } from './acknowledgements';

const body = { by: 'jane', replace: false };
/** `METHOD GROUP ALERTS` of each request. */
let requests: string[];

beforeEach(() => {
  requests = [];
  vi.stubGlobal('document', { baseURI: 'http://notifier/' });
  vi.stubGlobal('fetch', async ({ pathname, search }: URL, { method, body }: { method: string; body?: string }) => {
    const [, id = ''] = /groups\/(.+)\/acknowledgement/.exec(pathname) ?? [];
    const { alerts = [] } = JSON.parse(body ?? '{}') as { alerts?: string[] };
    requests.push(`${method} ${id}${search} ${alerts.join(',')}`.trim());
    if (id.startsWith('resolved'))
      return new Response('{"message":"no group with alerts has this ID"}', { status: 404 });
    return Response.json(id === 'taken' ? { by: 'omar', kept: true } : { by: 'jane' });
  });
});
afterEach(() => vi.unstubAllGlobals());

const alertIn = (fingerprint: string, ...groups: string[]): Alert => ({
  fingerprint,
  labels: {},
  annotations: {},
  startsAt: 0,
  groups,
});

describe('acknowledgeAlerts', () => {
  it('names the alerts that the user saw, in each of their groups', async () => {
    const alerts = [alertIn('1', 'a', 'b'), alertIn('2', 'b')];
    expect(await acknowledgeAlerts({ groups: ['a', 'b'], alerts }, body)).toEqual({
      by: 'jane',
      groups: ['a', 'b'],
      alerts,
    });
    expect(requests).toEqual(['POST a 1', 'POST b 1,2']);
  });

  it('leaves out groups that have resolved or that someone else has acknowledged', async () => {
    const groups = ['resolved', 'a', 'taken'];
    const alerts = [alertIn('1', ...groups), alertIn('2', 'taken')];
    expect(await acknowledgeAlerts({ groups, alerts }, body)).toMatchObject({ groups: ['a'], alerts: [alerts[0]] });
  });

  it('says why nothing was acknowledged', async () => {
    const acknowledge = (...groups: string[]) => acknowledgeAlerts({ groups, alerts: [alertIn('1', ...groups)] }, body);
    await expect(acknowledge('resolved-1', 'resolved-2')).rejects.toThrow('the problem may go on');
    await expect(acknowledge('resolved', 'taken')).rejects.toThrow('already acknowledged by omar');
  });
});

describe('unacknowledge', () => {
  it('names the alerts, so that others in their groups stay acknowledged, and succeeds for groups that have resolved', async () => {
    const alerts = [alertIn('1', 'resolved', 'a'), alertIn('2', 'a')];
    await unacknowledge({ groups: ['resolved', 'a'], alerts }, 'jane', 'omar');
    expect(requests).toEqual(['DELETE resolved?by=jane&of=omar 1', 'DELETE a?by=jane&of=omar 1,2']);
  });
});

describe('undoAcknowledgement', () => {
  it('keeps the acknowledgement of someone who has taken over', async () => {
    const alerts = [alertIn('1', 'a', 'b')];
    const current = new Map([['1', { acknowledgements: { b: { by: 'omar', at: 1 } } }]]);
    await undoAcknowledgement({ groups: ['a', 'b'], alerts }, 'jane', current);
    expect(requests).toEqual(['DELETE a?by=&of=jane 1']);
    await expect(undoAcknowledgement({ groups: ['b'], alerts }, 'jane', current)).rejects.toThrow(
      'omar has taken over.',
    );
  });
});
