import { Controller, Module, Param, Post } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Open } from './access/access.decorator';
import { HttpReply, redirectTo } from './http-reply';
import { HttpServer } from './http-server';
import { streamJsonReply } from './json-slices';

const PIECES = ['"', 'a'.repeat(200_000), 'b'.repeat(200_000), '"'];

const RESULTS = {
  empty: () => new HttpReply({}),
  html: () => new HttpReply({ status: 410, headers: { 'Content-Type': 'text/html' }, body: '<p>Gone' }),
  object: () => new HttpReply({ body: { a: 1 } }),
  stream: () => streamJsonReply(PIECES),
  redirect: () => redirectTo('./next', { 'Set-Cookie': ['a=1', 'b=2'] }),
  data: () => ({ parts: { status: 500 } }),
};

@Controller()
class ResultsController {
  @Post(':name')
  @Open()
  post(@Param('name') name: string): unknown {
    return RESULTS[name as keyof typeof RESULTS]();
  }
}

@Module({ controllers: [ResultsController] })
class ResultsModule {}

let server: HttpServer;
let url = '';

beforeAll(async () => {
  server = await HttpServer.create({ module: ResultsModule, log: nullLog, jsonBase: '/api/v2' });
  url = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
});
afterAll(() => server.close());

const post = (name: string) => fetch(`${url}/${name}`, { method: 'POST', redirect: 'manual' });

describe('HttpReply', () => {
  it.each([
    ['empty', 200, null, ''],
    ['html', 410, 'text/html', '<p>Gone'],
    ['object', 200, 'application/json; charset=utf-8', '{"a":1}'],
    ['stream', 200, 'application/json', PIECES.join('')],
  ])('sets the status, the content type, and the body: %s', async (name, ...expected) => {
    const response = await post(name);
    expect([response.status, response.headers.get('content-type'), await response.text()]).toEqual(expected);
  });

  it('redirects with several cookies', async () => {
    const { status, headers } = await post('redirect');
    expect([status, headers.get('location'), headers.getSetCookie()]).toEqual([302, './next', ['a=1', 'b=2']]);
  });

  it('is not confused with data of the same shape', async () => {
    expect(await (await post('data')).json()).toEqual(RESULTS.data());
  });
});
