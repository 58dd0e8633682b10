import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { Clock, machineClock } from '@tocsin/common/time/clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { aNotifierConfig } from '../../app/testing/a-config';
import { ActiveConfig } from '../active-config';
import type { LintFinding } from '../notifier-config';
import { ConfigController } from './config.controller';

const finding: LintFinding = {
  code: 'receiver-unused',
  line: 3,
  column: 7,
  path: ['receivers', 1, 'name'],
  message: 'no route uses receiver "<a>"',
};
const active = { config: aNotifierConfig({ lint: [finding] }) };

@Module({
  controllers: [ConfigController],
  providers: [
    { provide: ActiveConfig, useValue: active },
    { provide: Clock, useValue: machineClock },
  ],
})
class TestModule {}

let server: HttpServer;
let url: string;

beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/config/lint`;
});
afterAll(() => server.close());

const get = async () => (await fetch(url)).json();

describe('GET /api/tocsin/v1/config/lint', () => {
  it('returns the warnings of the running configuration, even after a reload', async () => {
    expect(await get()).toEqual({ findings: [{ ...finding, path: 'receivers[1].name' }] });
    active.config = aNotifierConfig();
    expect(await get()).toEqual({ findings: [] });
  });
});
