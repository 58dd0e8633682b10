import { RequestMethod, type Type } from '@nestjs/common';
import { METHOD_METADATA, MODULE_METADATA, PATH_METADATA } from '@nestjs/common/constants';
import { describe, expect, it } from 'vitest';
import { ApiFixture } from '../../app/testing/api-fixture';
import { ApiV2Module } from '../../app/testing/api-v2.module';
import document from './openapi.json';

/** The routes that the controllers declare, such as `GET /api/v2/silence/{silenceID}`. */
function routes(): string[] {
  const controllers: Type[] = Reflect.getMetadata(MODULE_METADATA.CONTROLLERS, ApiV2Module);
  return controllers.flatMap((controller) => {
    const base = String(Reflect.getMetadata(PATH_METADATA, controller));
    const { prototype } = controller as { prototype: Record<string, object> };
    return Object.getOwnPropertyNames(prototype).flatMap((name) => {
      const method: unknown = Reflect.getMetadata(METHOD_METADATA, prototype[name]!);
      if (typeof method !== 'number') return [];
      const parts = `${base}/${String(Reflect.getMetadata(PATH_METADATA, prototype[name]!))}`.split('/');
      const path = parts.filter((part) => part !== '').join('/');
      return `${RequestMethod[method]} /${path.replace(/:(\w+)/g, '{$1}')}`;
    });
  });
}

/** A silence that ends before it starts. */
const SILENCE = {
  matchers: [{ name: 'a', value: 'b', isRegex: false }],
  startsAt: '2030-01-02T00:00:00Z',
  endsAt: '2030-01-01T00:00:00Z',
  createdBy: 'jane',
  comment: 'test',
};

describe('the OpenAPI document', () => {
  it('has exactly the routes of the API', () => {
    const documented = Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} /api/v2${path}`),
    );
    const declared = routes().filter((route) => route.includes(' /api/v2/'));
    expect(documented.sort()).toEqual(declared.sort());
  });

  it('has 401 and 403 for every route', () => {
    const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
    for (const operation of operations) expect(operation).toMatchObject({ responses: { 401: {}, 403: {} } });
  });

  it('uses each of its models and no others', () => {
    const used = [...JSON.stringify(document).matchAll(/"#\/components\/schemas\/(\w+)"/g)].map(([, name]) => name);
    expect([...new Set(used)].sort()).toEqual(Object.keys(document.components.schemas).sort());
  });

  it.each([
    ['/alerts', [{ labels: { a: 'b' }, startsAt: 'never' }], [{ labels: {} }]],
    ['/silences', { ...SILENCE, startsAt: 'never' }, SILENCE],
  ] as const)('allows both forms of a 400 from POST %s', async (path, malformed, invalid) => {
    const api = await ApiFixture.start();
    const responses = await Promise.all(
      [malformed, invalid].map((body) => api.call('POST', `/api/v2${path}`, JSON.stringify(body))),
    );
    await api.stop();
    const forms = responses.map(({ status, text }) => `${status} ${typeof JSON.parse(text)}`);
    expect(forms).toEqual(['400 object', '400 string']);
    expect(document.paths[path].post.responses[400].content['application/json'].schema.oneOf).toEqual([
      { $ref: '#/components/schemas/message' },
      { $ref: '#/components/schemas/frameworkError' },
    ]);
  });

  it('is served with the version and the URL of the API', async () => {
    const api = await ApiFixture.start();
    const answer = await api.get('/api/v2/openapi.json');
    expect([answer.status, answer.type]).toEqual([200, 'application/json']);
    const info = { ...document.info, version: '1.2.3' };
    expect(JSON.parse(answer.text)).toEqual({ ...document, info, servers: [{ url: '/api/v2' }] });
    await api.stop();
  });
});
