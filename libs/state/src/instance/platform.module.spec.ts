import { Injectable, type Type } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import type { Platform } from './platform';
import { PlatformModule } from './platform.module';

abstract class GreetingOptions {
  abstract readonly greeting: string;
}

@Injectable()
class Greeter {
  constructor(
    readonly log: Log,
    readonly options: GreetingOptions,
  ) {}
}

class UndecoratedGreeter {
  constructor(readonly log: Log) {}
}

async function boot(provider: Type): Promise<TestingModule> {
  const platform = {
    build: { version: '1.0.0' },
    backend: { clock: new FakeClock() },
    log: nullLog,
  } as unknown as Platform;
  const imports = [PlatformModule.forRoot([GreetingOptions], { ...platform, greeting: 'hello' })];
  const module = await Test.createTestingModule({ imports, providers: [provider] }).compile();
  return module.init();
}

describe('PlatformModule', () => {
  it('provides the log and each section of the options', async () => {
    const greeter = (await boot(Greeter)).get(Greeter);
    expect(greeter.log).toBe(nullLog);
    expect(greeter.options.greeting).toBe('hello');
  });

  it('fails the start if a provider with dependencies lacks @Injectable()', async () => {
    await expect(boot(UndecoratedGreeter)).rejects.toThrow(
      'UndecoratedGreeter has dependencies, so it needs @Injectable()',
    );
  });
});
