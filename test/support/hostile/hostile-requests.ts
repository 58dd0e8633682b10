import { connect } from 'node:net';
import { gzipSync } from 'node:zlib';
import { type Random } from '../random';
import { hostileText, hostileValue, mutated, PARAMETERS } from './hostile-values';
import { type Route } from '../routes';

/** How long a request may stay open, ms. Some endpoints stream. */
const MAX_OPEN_MS = 4_000;

const labels = { alertname: 'Hostile', severity: 'critical', instance: 'a' };
const times = { startsAt: '2026-01-01T00:00:00Z', endsAt: '2099-01-01T00:00:00Z' };
const alert = { labels, annotations: { summary: 'x' }, generatorURL: 'http://x.test/', ...times };
const config = 'route: { receiver: a }\nreceivers: [{ name: a }]\n';

/** Valid bodies, by the end of the path. Endpoints without one get those of others. */
const BODIES: Readonly<Record<string, unknown>> = {
  '/alerts': [alert, alert],
  '/silences': {
    matchers: [{ name: 'a', value: 'b.*', isRegex: true, isEqual: true }],
    createdBy: 'a',
    comment: 'b',
    ...times,
  },
  '/simulate': { config, alerts: [{ labels, at: '0s' }], silences: [{ matchers: ['a=b'] }], duration: '1d' },
  '/render': { template: '{{ .CommonLabels }}', language: 'go', type: 'html', alerts: [{ labels, annotations: {} }] },
  '/explain': { labels, at: times.startsAt },
  '/test': { labels, annotations: {}, status: 'firing' },
  '/config': { config },
  '/evaluate': { alert: 'A', expr: 'up == 0', labels: { a: '{{ $value }}' }, annotations: { b: '{{ query "up" }}' } },
};

/** Tracked alerts do not have this label, so no hostile silence can apply to them. */
const ONLY_HOSTILE = { name: 'alertname', value: 'Hostile', isRegex: false, isEqual: true };

/** Returns the bytes of a request to an endpoint. Most of these requests are almost valid. */
export function hostileRequest({ method: right, path }: Route, random: Random): Buffer {
  const method =
    random.integer(1, 15) === 1 ? random.pick(['GET', 'POST', 'PUT', 'DELETE', 'OPTIONS', 'TRACE']) : right;
  const { type, body } = method === 'GET' ? { type: '', body: Buffer.alloc(0) } : hostileBody(path, random);
  const headers = [
    `Host: ${random.pick(['127.0.0.1', '127.0.0.1', 'localhost', '', 'evil.test', '[::1'])}`,
    ...(type === '' ? [] : [`Content-Type: ${type}`]),
    ...(method === 'GET' ? [] : [`Content-Length: ${lengthFor(body, random)}`]),
    ...(random.integer(1, 10) === 1 ? [hostileHeader(random)] : []),
    'Connection: close',
  ];
  const head = `${method} ${hostileTarget(path, random)} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`;
  const bytes = Buffer.concat([Buffer.from(head, 'latin1'), body]);
  // Some clients disappear in the middle of a request.
  return random.integer(1, 30) === 1 ? bytes.subarray(0, random.integer(0, bytes.length)) : bytes;
}

function hostileTarget(path: string, random: Random): string {
  const text = (): string => encodeURIComponent(hostileText(random).toWellFormed()).slice(0, 8_000);
  const known = ['team', 'Hostile', '0', text()];
  const filled = path.replace(/:\w+|\*/g, () => random.pick(known));
  const query = Array.from({ length: random.integer(0, 3) }, () => `${random.pick(PARAMETERS)}=${text()}`);
  return `${filled}${query.length === 0 ? '' : '?'}${query.join('&')}`;
}

function hostileBody(path: string, random: Random): { type: string; body: Buffer } {
  const own = Object.entries(BODIES).find(([end]) => path.endsWith(end))?.[1];
  const valid = own !== undefined && random.integer(1, 4) > 1 ? own : random.pick(Object.values(BODIES));
  const value = onlyHostile(random.integer(1, 10) === 1 ? hostileValue(random) : mutated(valid, random));
  const kind = random.integer(1, 20);
  if (kind === 1)
    return { type: 'application/x-www-form-urlencoded', body: Buffer.from(`query=${hostileText(random)}`) };
  const json = Buffer.from(JSON.stringify(value));
  if (kind === 2) return { type: random.pick(['text/plain', 'a/b; c', 'application/xml']), body: json };
  if (kind === 3) return { type: 'application/json', body: Buffer.from('['.repeat(random.integer(1, 200_000))) };
  if (kind === 4) return { type: 'application/json', body: gzipSync(json) };
  // Not for silences, which could lose their restriction.
  if (kind === 5 && !json.includes('matchers')) json.fill(random.integer(0, 255), random.integer(0, json.length));
  return { type: 'application/json', body: json };
}

function onlyHostile(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('matchers' in value) || !Array.isArray(value.matchers))
    return value;
  return { ...value, matchers: [...(value.matchers as unknown[]), ONLY_HOSTILE] };
}

function lengthFor(body: Buffer, random: Random): number | string {
  return random.integer(1, 40) === 1 ? random.pick([0, -1, 'x', body.length + 10, 10 ** 12]) : body.length;
}

function hostileHeader(random: Random): string {
  return random.pick([
    'Transfer-Encoding: chunked',
    'Content-Encoding: gzip',
    'Accept: text/html',
    'Expect: 100-continue',
    'Upgrade: websocket',
    'Origin: http://evil.test',
    'Authorization: Basic Og==',
    'traceparent: 00-x-y-z',
    `X-Long: ${'x'.repeat(100_000)}`,
    'No colon',
  ]);
}

/** Sends bytes and returns the status; 0: the connection was closed without one. */
export function sendBytes(url: string, bytes: Buffer): Promise<number> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve) => {
    const socket = connect(Number(port), hostname);
    let status = 0;
    socket.once('data', (start) => (status = Number(/^HTTP\/1\.1 (\d+)/.exec(start.toString('latin1'))?.[1] ?? 0)));
    socket.on('data', () => undefined);
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(status));
    socket.setTimeout(MAX_OPEN_MS, () => socket.destroy());
    setTimeout(() => socket.destroy(), MAX_OPEN_MS).unref();
    socket.write(bytes);
  });
}
