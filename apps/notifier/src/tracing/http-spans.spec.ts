import type { HttpResult } from '@tocsin/http/client/http-result';
import { beforeEach, describe, expect, it } from 'vitest';
import { createClientSpans, createServerSpans } from './spans.service';
import { aRef, FakeTracer } from './testing/fake-tracer';
import { formatTraceparent } from './tracer';

let tracer: FakeTracer;

beforeEach(() => {
  tracer = new FakeTracer();
});

describe('createServerSpans', () => {
  const request = { method: 'POST', route: '/x/api/v2/alerts', headers: {} };

  it('continues the trace of the client', () => {
    const headers = { traceparent: formatTraceparent(aRef(7)) };
    createServerSpans(tracer, '/x/api/')
      .begin({ ...request, headers })
      ?.end(200);
    expect(tracer.spans[0]).toMatchObject({
      start: { name: 'POST /x/api/v2/alerts', kind: 'server', parent: { ...aRef(7), isRemote: true } },
      attributes: {
        'http.request.method': 'POST',
        'http.route': '/x/api/v2/alerts',
        'http.response.status_code': 200,
      },
      failure: null,
      endedMs: 'now',
    });
  });

  it.each([
    ['a response', 400, null],
    ['a server error', 503, 'status 503'],
    ['a closed connection', null, 'client closed the connection'],
  ])('records %s', (_, status, failure) => {
    createServerSpans(tracer, '/x/api/').begin(request)?.end(status);
    expect(tracer.spans[0]).toMatchObject({ failure, endedMs: 'now', start: { parent: null } });
  });

  it.each([
    ['for other paths', '/x/metrics', true],
    ['for unknown paths', '', true],
    ['while tracing is off', '/x/api/v2/alerts', false],
  ])('creates no spans %s', (_, route, isOn) => {
    tracer.isOn = isOn;
    expect(createServerSpans(tracer, '/x/api/').begin({ ...request, route })).toBeNull();
    expect(tracer.spans).toEqual([]);
  });
});

describe('createClientSpans', () => {
  const request = { method: 'POST', host: 'receiver:8080' };
  const response = (status: number): HttpResult => ({
    kind: 'response',
    status,
    headers: {},
    body: '',
    truncated: false,
  });

  async function sendWith(result: HttpResult): Promise<Record<string, string>> {
    let sent = {};
    const send = async (headers: Readonly<Record<string, string>>) => {
      sent = headers;
      return result;
    };
    expect(await createClientSpans(tracer).around(request, send)).toBe(result);
    return sent;
  }

  it('passes the trace on', async () => {
    expect(await sendWith(response(200))).toEqual({ traceparent: formatTraceparent(aRef(1)) });
    expect(tracer.spans[0]).toMatchObject({
      start: { name: 'HTTP POST', kind: 'client' },
      attributes: {
        'http.request.method': 'POST',
        'server.address': 'receiver:8080',
        'http.response.status_code': 200,
      },
      failure: null,
      endedMs: 'now',
    });
  });

  it.each([
    ['an error status', response(400), 'status 400'],
    ['a network error', { kind: 'error', code: 'network', message: 'no route', isSent: false } as const, 'no route'],
  ])('records %s', async (_, result, failure) => {
    await sendWith(result);
    expect(tracer.spans[0]?.failure).toBe(failure);
  });

  it('does not pass on a trace that is not sampled', async () => {
    tracer.isSampled = false;
    expect(await sendWith(response(200))).toEqual({});
  });

  it('creates no spans while tracing is off', async () => {
    tracer.isOn = false;
    expect(await sendWith(response(200))).toEqual({});
    expect(tracer.spans).toEqual([]);
  });
});
