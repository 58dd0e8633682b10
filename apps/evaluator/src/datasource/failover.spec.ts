import type { HttpFailure, HttpResult } from '@tocsin/http/client/http-result';
import { describe, expect, it } from 'vitest';
import { chooseNextServer, ReplicaOrder } from './failover';
import type { PrometheusError } from './prometheus-response.schema';

const response = (status: number): HttpResult => ({
  kind: 'response',
  status,
  headers: {},
  body: '',
  truncated: false,
});
const answered = (errorType: string): PrometheusError => ({ errorType, text: '' });
const error = (code: HttpFailure['code'], isSent = true): HttpResult => ({ kind: 'error', code, message: '', isSent });

describe('chooseNextServer', () => {
  it.each<[string, HttpResult, Parameters<typeof chooseNextServer>[1], string]>([
    ['a result', response(200), 'success', 'none'],
    ['an error in the query', response(400), answered('bad_data'), 'none'],
    ['a query timeout, which other replicas would have, too', response(503), answered('timeout'), 'none'],
    ['an error that only VictoriaMetrics has', response(422), answered('422'), 'none'],
    ['a login page', response(200), null, 'another'],
    ['an authentication failure', response(401), null, 'another'],
    ['an ingress without backend', response(404), null, 'another'],
    ['a server that is starting up', response(503), answered('unavailable'), 'another'],
    ['a bad gateway', response(502), null, 'another'],
    ['an overloaded server', response(429), answered(''), 'another'],
    ['a broken connection', error('network'), null, 'another'],
    ['an unreachable server', error('network', false), null, 'another'],
    ['a request timeout', error('timeout'), null, 'another'],
    ['an expired certificate', error('tls', false), null, 'another'],
    ['a cancelled request', error('aborted'), null, 'none'],
    ['a missing password file', error('credentials', false), null, 'none'],
  ])('chooses the right server after %s', (_, result, apiStatus, next) => {
    expect(chooseNextServer(result, apiStatus)).toBe(next);
  });
});

describe('ReplicaOrder', () => {
  it('follows the configuration, but puts replicas last that failed recently', () => {
    const order = new ReplicaOrder(3);
    expect(order.at(0)).toEqual([0, 1, 2]);
    order.failed(0, 1_000);
    expect(order.at(1_001)).toEqual([1, 2, 0]);
    order.failed(1, 2_000);
    expect(order.at(2_001)).toEqual([2, 0, 1]);
    order.succeeded(1);
    expect(order.at(2_002)).toEqual([1, 2, 0]);
  });

  it('restores the configured order 30 s after a failure', () => {
    const order = new ReplicaOrder(2);
    order.failed(0, 1_000);
    expect(order.at(30_999)).toEqual([1, 0]);
    expect(order.at(31_000)).toEqual([0, 1]);
  });

  it('restores it immediately if the clock was ahead at that failure', () => {
    const order = new ReplicaOrder(2);
    order.failed(0, 86_400_000);
    expect(order.at(0)).toEqual([0, 1]);
  });
});
