import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { AuditLog, NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { FailedNotificationPage } from '../../storage/notifications/notification-log';
import { FailedRequestsService } from '../failed-requests/failed-requests.service';
import { FailedNotificationsController } from './failed-notifications.controller';
import { FailedNotificationRequestsService } from './failed-notification-requests.service';
import { FailedNotificationsService } from './failed-notifications.service';

const page: FailedNotificationPage = {
  entries: [
    {
      groupId: '0123456789abcdef01234567',
      integration: 'team "a"/webhook/0',
      failed: {
        sequence: 7,
        reason: 'first notification',
        atMs: Date.UTC(2026, 0, 1),
        attempts: 4,
        error: 'unexpected status code 503: busy',
        receiver: 'team "a"',
        groupKey: '{}:{alertname="DiskFull"}',
        groupLabels: { alertname: 'DiskFull' },
      },
    },
  ],
  next: '0123 x',
};

let calls: unknown[][] = [];
let server: HttpServer;
let url: string;

const service: Pick<FailedNotificationsService, 'list' | 'retry' | 'retryReceiver' | 'dismiss' | 'canRetry'> = {
  canRetry: () => true,
  list: async (...args) => {
    calls.push(['list', ...args]);
    return page;
  },
  retry: async (id) => {
    calls.push(['retry', id]);
    if (id === 'unknown-1') return null;
    return id === 'ended-1' ? { retried: 0, ended: 1 } : { retried: 1, ended: 0 };
  },
  retryReceiver: async (receiver) => {
    calls.push(['retryReceiver', receiver]);
    return { retried: 3, ended: 1 };
  },
  dismiss: async (id) => {
    calls.push(['dismiss', id]);
    return id !== 'unknown-1';
  },
};

@Module({
  controllers: [FailedNotificationsController],
  providers: [
    FailedNotificationRequestsService,
    { provide: FailedRequestsService, useValue: {} },
    { provide: AuditLog, useValue: NO_AUDIT_LOG },
    { provide: FailedNotificationsService, useValue: service },
  ],
})
class TestModule {}

beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/failed-notifications`;
});
beforeEach(() => (calls = []));
afterAll(() => server.close());

const call = async (method: string, path: string) => {
  const response = await fetch(url + path, { method });
  return { status: response.status, text: await response.text() };
};

describe('/api/tocsin/v1/failed-notifications', () => {
  it('lists failed notifications', async () => {
    const { status, text } = await call('GET', '');
    expect(status).toBe(200);
    expect(JSON.parse(text)).toEqual({
      failedNotifications: [
        {
          id: '0123456789abcdef01234567-8ff3cfde',
          receiver: 'team "a"',
          integration: 'team "a"/webhook/0',
          group: '0123456789abcdef01234567',
          groupKey: '{}:{alertname="DiskFull"}',
          groupLabels: { alertname: 'DiskFull' },
          reason: 'first notification',
          attempts: 4,
          error: 'unexpected status code 503: busy',
          failedAt: '2026-01-01T00:00:00.000Z',
          canRetry: true,
        },
      ],
      next: '0123 x',
    });
    await call('GET', `?limit=7&cursor=${encodeURIComponent('0123 x')}`);
    expect(calls).toEqual([
      ['list', 100, ''],
      ['list', 7, '0123 x'],
    ]);
  });

  it.each<[string, string, number, unknown, unknown[]]>([
    ['POST', '/abc-1/retry', 200, { retried: 1, ended: 0 }, ['retry', 'abc-1']],
    ['POST', '/retry?receiver=team%20%22a%22', 200, { retried: 3, ended: 1 }, ['retryReceiver', 'team "a"']],
    ['DELETE', '/abc-1', 200, { dismissed: 1 }, ['dismiss', 'abc-1']],
  ])('responds to %s %s', async (method, path, status, body, expectedCall) => {
    const response = await call(method, path);
    expect([response.status, JSON.parse(response.text)]).toEqual([status, body]);
    expect(calls).toEqual([expectedCall]);
  });

  it.each([
    ['POST', '/unknown-1/retry', 404, 'unknown failed notification "unknown-1"'],
    ['DELETE', '/unknown-1', 404, 'unknown failed notification "unknown-1"'],
    ['POST', '/ended-1/retry', 400, 'not retried: nothing is left to send; dismiss the notification instead'],
    ['POST', '/retry', 400, 'parameter receiver: expected the name of a receiver'],
    ['POST', '/retry?receiver=a&receiver=b', 400, 'parameter receiver: given more than once'],
    ['POST', '/retry?receivers=a', 400, 'unknown parameter receivers; available: receiver'],
    ['GET', '?limit=0', 400, "parameter limit: expected a number from 1 to 1000, got '0'"],
    ['GET', '?limit=1&limit=2', 400, 'parameter limit: given more than once'],
    ['GET', '?receiver=a', 400, 'unknown parameter receiver; available: limit, cursor'],
  ])('rejects %s %s', async (method, path, status, message) => {
    expect(await call(method, path)).toEqual({ status, text: `${message}\n` });
  });
});
