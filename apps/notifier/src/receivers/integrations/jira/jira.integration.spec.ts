import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { DeliveryOutcome } from '../../delivery';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { builtIntegration } from '../../testing/built-integration';

/** Responses by request: `POST search`, `GET issue/OPS-1/transitions`, … */
const jira =
  (responses: Readonly<Record<string, object | string>>): PeerHandler =>
  ({ method, target }, response) => {
    const body = responses[`${method} ${target.replace('/rest/api/2/', '')}`] ?? {};
    response.end(typeof body === 'string' ? body : JSON.stringify(body));
  };

const found = (category: string, key = 'OPS-1'): object => ({
  issues: [{ key, fields: { status: { name: 'x', statusCategory: { key: category } } } }, { key: 'OPS-0' }],
});

httpIntegrationContract({
  kind: 'jira',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'jira',
      {
        api_url: `${address}/rest/api/2`,
        project: 'OPS',
        issue_type: 'Bug',
        summary: '{{ huge }}',
        description: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { basic_auth: { username: 'u', password: secret } },
      },
      { templates },
    ),
  success: jira({ 'POST search': { issues: [] } }),
  retried: [500, 503, 429],
  rejected: [400, 401, 403, 404],
  refusals: [['HTML instead of JSON', (_, response) => response.end('<html>'), 'retryable']],
});

describe('sending to jira', () => {
  const peer = peerForTests();
  const { signal } = new AbortController();

  async function notify(status: 'firing' | 'resolved', own: object = {}): Promise<DeliveryOutcome> {
    const api_url = `${peer.origin()}/rest/api/2/`;
    const summary = { template: 's', enable_update: false };
    const integration = builtIntegration('jira', { api_url, project: 'OPS', issue_type: 'Bug', summary, ...own });
    const notification = aNotification({ alerts: [aNotifiedAlert({ endsAtMs: status === 'firing' ? 0 : 1 })] });
    return integration.notify(notification, signal);
  }

  const requested = (): string[] =>
    peer.requests.map(({ method, target }) => `${method} ${target.replace('/rest/api/2/', '')}`);
  const bodyOf = (at: number) => JSON.parse(peer.requests[at]?.body ?? '');

  it('creates an issue', async () => {
    peer.answer = jira({ 'POST search': { issues: [] } });
    expect(await notify('firing')).toEqual({ kind: 'delivered' });
    expect(requested()).toEqual(['POST search', 'POST issue']);
    expect(bodyOf(0)).toMatchObject({ fields: ['status'], maxResults: 2 });
    expect(bodyOf(1)).toMatchObject({ fields: { summary: 's', project: { key: 'OPS' } } });
    expect(peer.requests[1]?.headers).toMatchObject({ 'content-type': 'application/json', 'accept-language': 'en' });
  });

  it('creates no issue for resolved alerts', async () => {
    peer.answer = jira({ 'POST search': { issues: [] } });
    expect(await notify('resolved')).toEqual({ kind: 'delivered' });
    expect(requested()).toEqual(['POST search']);
  });

  it('creates an issue without fields that Jira rejects', async () => {
    const search = jira({ 'POST search': { issues: [] } });
    peer.answer = (request, response, incoming) => {
      if (!/"priority"|"ops"/.test(request.body)) return search(request, response, incoming);
      const errors = { priority: 'The priority selected is invalid.', labels: 'no' };
      response.writeHead(400).end(JSON.stringify({ errorMessages: [], errors }));
    };
    expect(await notify('firing', { priority: 'Urgent', labels: ['ops'] })).toEqual({
      kind: 'delivered',
      fallbackReason:
        'the issue lacks fields that Jira rejected: priority: The priority selected is invalid.; labels: no',
    });
    expect(requested()).toEqual(['POST search', 'POST issue', 'POST issue']);
    const { fields } = bodyOf(2);
    expect(fields).toMatchObject({ summary: 's', labels: [expect.stringMatching(/^ALERT\{/)] });
    expect(fields).not.toHaveProperty('priority');
  });

  it.each(['issuetype', 'security', 'description', 'customfield_1'])('does not leave out %s', async (field) => {
    const search = jira({ 'POST search': { issues: [] } });
    peer.answer = (request, response, incoming) => {
      if (request.target.endsWith('search')) return search(request, response, incoming);
      response.writeHead(400).end(JSON.stringify({ errors: { priority: 'no', [field]: 'no' } }));
    };
    const fields = { security: { name: 'Staff' }, customfield_1: 'x' };
    expect(await notify('firing', { priority: 'Urgent', description: 'd', fields })).toMatchObject({
      kind: 'rejected',
    });
    expect(requested()).toEqual(['POST search', 'POST issue']);
  });

  it('updates an open issue', async () => {
    peer.answer = jira({ 'POST search': found('new') });
    expect(await notify('firing', { reopen_transition: 'Reopen' })).toEqual({ kind: 'delivered' });
    expect(requested()).toEqual(['POST search', 'PUT issue/OPS-1']);
    expect(bodyOf(1).fields).not.toHaveProperty('summary');
  });

  const transitions = {
    transitions: [
      { id: '11', name: 'Other' },
      { id: '21', name: 'Go' },
    ],
  };
  const path = 'issue/OPS-1/transitions';

  it.each([
    ['reopens a closed issue', 'firing', 'done', { reopen_transition: 'Go' }],
    ['closes the issue of resolved alerts', 'resolved', 'indeterminate', { resolve_transition: 'Go' }],
  ] as const)('%s', async (_, status, category, own) => {
    peer.answer = jira({ 'POST search': found(category), [`GET ${path}`]: transitions });
    expect(await notify(status, own)).toEqual({ kind: 'delivered' });
    expect(requested()).toEqual(['POST search', 'PUT issue/OPS-1', `GET ${path}`, `POST ${path}`]);
    expect(peer.requests[3]?.body).toBe('{"transition":{"id":"21"}}\n');
  });

  it.each([
    ['is already closed', 'resolved', found('done'), { resolve_transition: 'Go' }],
    ['cannot be reopened without reopen_transition', 'firing', found('done'), {}],
    ['cannot be closed without resolve_transition', 'resolved', found('new'), {}],
    ['has no status', 'resolved', { issues: [{ key: 'OPS-1' }] }, { resolve_transition: 'Go' }],
  ] as const)('does not change the status of an issue that %s', async (_, status, search, own) => {
    peer.answer = jira({ 'POST search': search });
    expect(await notify(status, own)).toEqual({ kind: 'delivered' });
    expect(requested()).toEqual(['POST search', 'PUT issue/OPS-1']);
  });

  it('reports a transition that does not exist', async () => {
    peer.answer = jira({ 'POST search': found('new'), [`GET ${path}`]: transitions });
    expect(await notify('resolved', { resolve_transition: 'Unknown' })).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: "can't find transition Unknown for issue OPS-1",
    });
  });

  it.each([
    ['POST search', 'failed to look up existing issues: unexpected status code 429: why'],
    ['PUT issue/OPS-1', 'failed to PUT request to "issue/OPS-1": unexpected status code 429: why'],
    [`GET ${path}`, 'failed to list transitions: unexpected status code 429: why'],
    [`POST ${path}`, `failed to POST request to "${path}": unexpected status code 429: why`],
  ])('is retried if %s fails', async (failing, message) => {
    const works = jira({ 'POST search': found('new'), [`GET ${path}`]: transitions });
    peer.answer = (request, response, incoming) => {
      if (`${request.method} ${request.target}`.replace('/rest/api/2/', '') !== failing)
        works(request, response, incoming);
      else response.writeHead(429).end('why');
    };
    const outcome = await notify('resolved', { resolve_transition: 'Go' });
    expect(outcome).toEqual({ kind: 'retryable', reason: 'rateLimited', message });
  });
});
