import { readFileSync } from 'node:fs';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import { TOOLS } from '@tocsin/notifier/web/mcp/tools.handler';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../../support/wait-for';
import { aSilence, bearer, call, type Headers, Installation, tokens } from './installation';

const ACCESS = `${tokens('admin', 'agent', 'sender')}roles:
  - { token: admin, role: admin }
  - { token: agent, role: viewer }
  - { token: sender, role: sender }
`;

const config = `
route: { receiver: nobody, group_by: [alertname], group_wait: 1ms, routes: [{ matchers: [team="db"], receiver: db }] }
receivers: [{ name: nobody }, { name: db, webhook_configs: [{ url: 'http://127.0.0.1:1/secret-path' }] }]
`;

const onCall = `
people: { alice: { contacts: [{ webhook: 'http://127.0.0.1:1/' }] }, bob: { contacts: [{ webhook: 'http://127.0.0.1:1/' }] } }
schedules: { db: { location: UTC, rotations: [{ people: [alice, bob], start: '2020-01-06 09:00' }] } }
`;

const PING = { jsonrpc: '2.0', id: 1, method: 'ping' };
const ACCEPT = { accept: 'application/json, text/event-stream' };

describe('the MCP endpoint', () => {
  let tocsin: Installation;
  let client: Client;

  async function connect(options: ConstructorParameters<typeof Client>[1] = {}): Promise<Client> {
    const connected = new Client({ name: 'test', version: '1' }, options);
    const requestInit = { headers: bearer('agent') as Record<string, string> };
    await connected.connect(new StreamableHTTPClientTransport(new URL(`${tocsin.url}/mcp`), { requestInit }));
    return connected;
  }

  /** Returns the parsed result of a tool, or `{ error }`. */
  async function use(name: string, input: Record<string, unknown> = {}) {
    const { content, isError } = await client.callTool({ name, arguments: input });
    const [{ text }] = content as [{ type: 'text'; text: string }];
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(20_000);
    return isError ? { error: text } : JSON.parse(text);
  }

  const ping = (headers: Headers, body: object = PING) => tocsin.call('POST', '/mcp', { ...ACCEPT, ...headers }, body);

  beforeAll(async () => {
    const options = { isMcpEnabled: true, routePrefix: '/tocsin', getConcurrency: 2 };
    tocsin = await Installation.start(ACCESS, {
      config,
      onCall,
      allowedOrigins: ['http://agent.example.org'],
      ...options,
    });
    const annotations = { summary: '"}],[{ é'.repeat(40) };
    const flood = Array.from({ length: 2_000 }, (_, n) => ({ labels: { alertname: 'Flood', n: `${n}` }, annotations }));
    const others = [
      { labels: { alertname: 'DiskFull', team: 'db', severity: 'page' } },
      { labels: { alertname: 'Slow', team: 'DB' } },
    ];
    await tocsin.call('POST', '/api/v2/alerts', bearer('admin'), [...flood, ...others]);
    await tocsin.call('POST', '/api/v2/silences', bearer('admin'), aSilence({ n: '7' }));
    client = await connect();
  });
  afterAll(async () => {
    await client.close();
    await tocsin.stop();
  });

  it.each([
    ['2025-11-25', {}],
    ['2026-07-28', { versionNegotiation: { mode: 'auto' } }],
  ] as const)('offers six read-only tools to the official client with protocol %s', async (version, options) => {
    const other = await connect(options);
    onTestFinished(() => other.close());
    expect(other.getNegotiatedProtocolVersion()).toBe(version);
    const { tools } = await other.listTools();
    expect(tools.filter(({ annotations }) => annotations?.readOnlyHint).map(({ name }) => name)).toEqual(
      'list_alerts explain_alert list_silences get_timeline get_on_call get_health'.split(' '),
    );
    expect(tools[1]?.inputSchema).toMatchObject({ required: ['labels'], additionalProperties: false });
    expect(await other.callTool({ name: 'get_health', arguments: {} })).not.toHaveProperty('isError', true);
  });

  it('counts all alerts, lists the most severe, and says what it left out', async () => {
    const all = await use('list_alerts');
    expect(all).toMatchObject({ total: 2_002, byName: { Flood: 2_000, DiskFull: 1, Slow: 1 } });
    expect(all.alerts).toHaveLength(20);
    expect(all.alerts[0].labels.alertname).toBe('DiskFull');
    expect(all.leftOut).toEqual([expect.stringContaining('alerts after the first 20 of 2002')]);
    const most = await use('list_alerts', { limit: 100 });
    expect(most.leftOut).toContain(`alerts after the first ${most.alerts.length}`);
    expect(await use('list_alerts', { filter: ['alertname="Flood"', 'n="7"'] })).toMatchObject({
      total: 1,
      alerts: [{ labels: { n: '7' }, state: 'silenced' }],
    });
    expect(await use('list_alerts', { filter: ['n="none"'] })).toEqual({
      total: 0,
      bySeverity: {},
      byState: {},
      byName: {},
      alerts: [],
    });
  });

  it('explains why no one was notified, without secrets', async () => {
    expect((await use('explain_alert', { labels: { alertname: 'Slow' } })).summary).toContain('the case differs');
    const failed = await waitFor('the failed attempt', async () => {
      const text = JSON.stringify(await use('explain_alert', { labels: { alertname: 'DiskFull' } }));
      return text.includes('connection refused') ? text : null;
    });
    expect(failed).not.toContain('secret-path');
  });

  it('explains only real alerts if several have the name', async () => {
    const result = await use('explain_alert', { labels: { alertname: 'Flood' } });
    expect(result.summary).toContain('2000 alerts');
    expect(result.matching[0]).toMatchObject({
      summary: expect.stringContaining('Firing since'),
      receivers: ['nobody'],
    });
    expect(JSON.stringify(result)).not.toMatch(/not firing|if it fired/i);
  });

  it('lists silences, who is on call, and the health checks', async () => {
    expect(await use('list_silences')).toMatchObject({ total: 1, silences: [{ comment: 'OPS-1' }] });
    const { schedules } = await use('get_on_call');
    expect([schedules[0].current.person, schedules[0].next.person].sort()).toEqual(['alice', 'bob']);
    const later = await use('get_on_call', { at: schedules[0].next.from });
    expect(later.schedules[0].current.person).toBe(schedules[0].next.person);
    expect((await use('get_health')).checks).toContainEqual(expect.objectContaining({ name: 'configuration' }));
  });

  it('names no one for a time before its record of shifts', async () => {
    expect(await use('get_on_call', { at: '2020-03-01T00:00:00+01:00' })).toEqual({
      schedules: [{ name: 'db', unknown: expect.stringContaining('no record') }],
    });
  });

  it('pages through the timeline', async () => {
    const filter = ['alertname="DiskFull"', 'team="db"'];
    const { events } = await waitFor('two events', async () => {
      const page = await use('get_timeline', { filter, limit: 2, includeRoutine: true });
      return page.events.length === 2 ? page : null;
    });
    const older = await use('get_timeline', { filter, limit: 1, includeRoutine: true, before: events[0].id });
    expect(older).toEqual({ leftOut: [expect.stringContaining('older events')], events: [events[1]] });
  });

  it.each([
    ['list_alerts', { filter: ['a=~"("'] }, 'missing closing )'],
    ['list_alerts', { filter: Array.from({ length: 300 }, (_, n) => `a${n}="b"`) }, 'the matchers are too many'],
    ['list_alerts', { limit: 1_000 }, 'limit'],
    ['list_alerts', { filter: Array.from({ length: 5_000 }, () => 1) }, 'expected string'],
    ['get_on_call', { at: 'tomorrow' }, 'datetime'],
    ['get_timeline', { from: 'yesterday' }, 'parameter from'],
    ['explain_alert', { labels: { a: 'b' }, at: 'soon' }, 'at'],
  ])('returns a mistake in the arguments of %s as a tool error', async (name, input, error) => {
    expect(await use(name, input)).toEqual({ error: expect.stringContaining(error) });
  });

  it("shares the API's limit of concurrent GET requests", async () => {
    const results = await Promise.all(Array.from({ length: 30 }, () => use('list_alerts')));
    expect(results).toContainEqual({ error: expect.stringContaining('Limit of concurrent GET requests') });
    expect(await use('list_alerts')).toHaveProperty('total');
  });

  it('has only tools whose requests a viewer may send', async () => {
    const statuses: number[] = [];
    const read = async <Result>(path: string, body?: object) => {
      const reply = await tocsin.call(body ? 'POST' : 'GET', path, bearer('agent'), body);
      statuses.push(reply.status);
      return reply.json<Result>();
    };
    for (const { name, inputSchema, run } of TOOLS) {
      const input = inputSchema.parse(name === 'explain_alert' ? { labels: { a: 'b' } } : {});
      await run({ read, readList: (path) => read(path) }, input);
    }
    expect(new Set(statuses)).toEqual(new Set([200]));
  });

  it.each<[string, Headers, number]>([
    ['a viewer', {}, 200],
    ['a sender', bearer('sender'), 403],
    ['a wrong token', bearer('unknown'), 401],
    ['another origin', { origin: 'http://evil.example.com' }, 403],
    ['an opaque origin', { origin: 'null' }, 403],
    ['DNS rebinding', { origin: 'http://evil.example.com', host: 'evil.example.com' }, 403],
    ['a page on localhost', { origin: 'http://localhost:9093', host: 'localhost:9093' }, 200],
    ['an allowed origin', { origin: 'http://agent.example.org' }, 200],
  ])('responds to %s', async (_, headers, status) => {
    const reply = await ping({ ...bearer('agent'), ...headers });
    expect(reply.status).toBe(status);
    expect(reply.headers).not.toHaveProperty('mcp-session-id');
  });

  it('rejects batches, streams, and requests without a body', async () => {
    expect((await ping(bearer('agent'), [PING, PING])).status).toBe(400);
    const headers = { ...ACCEPT, ...bearer('agent') };
    expect((await tocsin.call('GET', '/mcp', headers)).status).toBe(405);
    expect((await tocsin.call('POST', '/mcp', headers)).status).toBe(415);
    const modern = await connect({ versionNegotiation: { mode: 'auto' } });
    onTestFinished(() => modern.close());
    await expect(modern.listen({ toolsListChanged: true })).rejects.toThrow('limit');
  });

  it('accepts the client configuration in the guide', async () => {
    const guide = readFileSync(new URL('../../../docs/mcp.md', import.meta.url), 'utf8');
    const { url, headers } = JSON.parse(/```json\n([^`]*)/.exec(guide)![1]!).mcpServers.tocsin;
    const token = String(bearer('agent')['authorization']).replace('Bearer ', '');
    const authorization = headers.Authorization.replace('TOKEN', token);
    const response = await tocsin.call('POST', new URL(url).pathname, { ...ACCEPT, authorization }, PING);
    expect(response.status).toBe(200);
  });

  it('is off without its flag', async () => {
    const plain = await Installation.start(ACCESS);
    onTestFinished(() => plain.stop());
    const reply = await call('POST', `${plain.url}/mcp`, { headers: { ...ACCEPT, ...bearer('agent') }, body: PING });
    expect([reply.status, reply.text]).toEqual([404, expect.stringContaining('--web.enable-mcp')]);
  });
});
