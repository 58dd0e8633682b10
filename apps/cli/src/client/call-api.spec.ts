import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { tocsin } from '../testing/fake-server';
import { callApi, ResponseError } from './call-api';

describe('callApi', () => {
  const options = { urlFlag: 'notifier.url', timeoutMs: 60_000, httpConfigFile: '' };

  it.each([
    ['a JSON string', 400, '"start time must be before end time"\n', 'start time must be before end time'],
    [
      'a JSON object with a message',
      422,
      '{"code":601,"message":"silenceID in path must be of type uuid: \\"x\\""}',
      'silenceID in path must be of type uuid: "x"',
    ],
    ['a JSON object with an error', 400, '{"status":"error","error":"no such rule"}', 'no such rule'],
    ['plain text', 403, 'Forbidden\n', 'Forbidden'],
    ['other JSON', 500, '{"status":"error"}', '{"status":"error"}'],
    ['an empty body', 404, '', 'Not Found'],
    ['another server', 404, '404 page not found\n', 'this server does not have /x: check its address'],
    ['a rate limit', 429, 'too many tests\n', 'too many tests; try again in 17 s'],
  ])('reports status and message of %s', async (_, status, body, message) => {
    const server = createServer((_request, response) => response.writeHead(status, { 'retry-after': '17' }).end(body));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      await expect(callApi(url, { method: 'GET', path: '/x' }, options)).rejects.toThrow(
        new ResponseError(`${url}: ${status}: ${message}`, status),
      );
    } finally {
      server.close();
    }
  });

  it.each([
    [
      '',
      'requires authentication (401); set TOCSIN_TOKEN, add credentials to --evaluator.url, or use --http.config.file',
    ],
    ['me:wrong@', 'rejected the credentials (401); check the user and password in --evaluator.url'],
    ['me:a/b@', 'the password in the URL contains /, ?, or #; percent-encode it or use --http.config.file'],
  ])('says how to fix the credentials %j', async (credentials, message) => {
    const server = createServer((_request, response) => response.writeHead(401).end());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://${credentials}127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      const result = callApi(url, { method: 'GET', path: '/x' }, { ...options, urlFlag: 'evaluator.url' });
      await expect(result).rejects.toThrow(message);
    } finally {
      server.close();
    }
  });

  it.each([200, 400])('hides its token if the server echoes it with status %i', async (status) => {
    const server = createServer(({ headers }, response) => response.writeHead(status).end(headers.authorization));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const token = { value: 't0ken-t0ken-t0ken', source: 'TOCSIN_TOKEN' };
    try {
      expect(await callApi(url, { path: '/x' }, { ...options, token }).catch(String)).toMatch(/Bearer <redacted>$/);
    } finally {
      server.close();
    }
  });

  it('uses path, user and password of the URL', async () => {
    const requests: unknown[] = [];
    const server = createServer(({ url, headers }, response) => {
      requests.push([url, headers.authorization]);
      response.end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await callApi(`http://u:p%40@${host}/prefix/`, { method: 'GET', path: '/api/v2/alerts' }, options);
    server.close();
    expect(requests).toEqual([['/prefix/api/v2/alerts', `Basic ${btoa('u:p@')}`]]);
  });

  describe('between the server and a proxy', () => {
    const requests: string[] = [];
    const respond = async (request: IncomingMessage, response: ServerResponse) => {
      const { method, url = '' } = request;
      const body = (await request.toArray()).join('');
      requests.push(`${method} ${url} ${body}`);
      if (url.startsWith('/cut'))
        return response.writeHead(200, { 'content-length': 9 }).write('[', () => response.destroy());
      if (url.startsWith('/moved')) return response.writeHead(301, { location: '/api' }).end();
      if (url.startsWith('/private')) return response.writeHead(302, { location: '/login' }).end();
      if (url === '/login') return response.writeHead(200, { 'content-type': 'text/html' }).end('<form>');
      response.end('"done"');
    };
    const server = createServer((request, response) => void respond(request, response));
    let origin = '';
    beforeAll(async () => {
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    });
    beforeEach(() => void requests.splice(0));
    afterEach(() => vi.unstubAllEnvs());
    afterAll(() => server.close());
    const post = (url: string) => callApi(url, { method: 'POST', path: '/x', body: { a: 1 } }, options);

    it('repeats a POST with its body after a redirect', async () => {
      expect(await post(`${origin}/moved`)).toBe('"done"');
      expect(requests).toEqual(['POST /moved/x {"a":1}', 'POST /api {"a":1}']);
    });

    it('does not mistake a login form for a response', async () => {
      await expect(post(`${origin}/private`)).rejects.toThrow(
        new ResponseError(
          `${origin}: 200 (redirected to ${origin}/login): got HTML, possibly a proxy's login form`,
          200,
        ),
      );
    });

    it('uses the proxy of the environment', async () => {
      vi.stubEnv('NO_PROXY', '');
      vi.stubEnv('HTTP_PROXY', origin);
      expect(await post('http://alerts.test')).toBe('"done"');
      expect(requests).toEqual(['POST http://alerts.test/x {"a":1}']);
    });

    it('names the server if it stops in the middle of its response', async () => {
      await expect(post(`${origin}/cut`)).rejects.toThrow(`cannot reach ${origin}: `);
    });
  });
});

describe('callApi with --http.config.file', () => {
  const authority = new TestAuthority();
  const { cert, key } = authority.issue('server', 'IP:127.0.0.1');
  const requests: unknown[] = [];
  const server = createTlsServer({ cert, key }, (request, response) => {
    requests.push([request.method, request.url, request.headers.authorization]);
    response.end('"done"');
  });
  let url = '';
  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(() => {
    server.close();
    authority.remove();
  });
  const file = (name: string, text: string): string => {
    writeFileSync(authority.file(name), text);
    return authority.file(name);
  };
  const call = (httpConfigFile: string, to = url) =>
    callApi(
      to,
      { method: 'POST', path: '/x?y=z', body: {} },
      { urlFlag: 'notifier.url', timeoutMs: 60_000, httpConfigFile },
    );

  it('uses its CA and credentials', async () => {
    await expect(call('')).rejects.toThrow(/^cannot reach https:\/\/127\.0\.0\.1:\d+: /);
    const good = file('good.yml', 'tls_config: { ca_file: ca.pem }\nauthorization: { credentials: token }\n');
    expect(await call(good)).toBe('"done"');
    expect(requests).toEqual([['POST', '/x?y=z', 'Bearer token']]);
  });

  it.each([
    ['a missing file', '', /^--http\.config\.file .*nope\.yml: no such file$/],
    ['errors in the file, with their place', 'tls_config: { foo: 1 }\n', /bad\.yml:1:15: .*foo/],
    [
      'a missing certificate',
      'tls_config: { ca_file: no.pem }\n',
      /unable to read CA cert \(.*no\.pem\): no such file/,
    ],
  ])('reports %s', async (_, text, message) => {
    await expect(call(text === '' ? authority.file('nope.yml') : file('bad.yml', text))).rejects.toThrow(message);
  });

  it('rejects a user in the URL', async () => {
    await expect(call(file('good.yml', '{}'), url.replace('//', '//me:pw@'))).rejects.toThrow(
      'cannot be used together',
    );
  });
});

describe('a command that reaches another JSON API', () => {
  it.each([
    'ack DiskFull',
    'alert list',
    'audit',
    'explain DiskFull',
    'failed-notifications list',
    'oncall',
    'override list',
    'report',
    'silence list',
    'status',
    'timeline',
  ])('says that the address is wrong: %s', async (command) => {
    const server = createServer((_request, response) => response.end('{"ok":true}'));
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await tocsin(...command.split(' '), `--notifier.url=${url}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining(`${url} is not a Tocsin notifier`),
    });
  });
});
