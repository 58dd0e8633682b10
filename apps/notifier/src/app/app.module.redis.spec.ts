import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import { openBackend } from '@tocsin/state/instance/backend';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startNotifier } from '../main';
import { DEFAULT_OPTIONS } from './testing/default-options';

const redis = useRedis();

// The compiler does not notice a missing import of a module, or a class that was imported with `import type`.
describe('AppModule of the notifier', () => {
  it.each(['disk', 'Redis'])('starts and stops with its state in %s', async (place) => {
    const folder = testDirectory();
    const configFile = join(folder, 'alertmanager.yml');
    writeFileSync(configFile, 'route: { receiver: team }\nreceivers: [{ name: team }]\n');
    const backend = await openBackend({
      redisUrl: place === 'Redis' ? redis.url : null,
      redisPrefix: redis.prefix,
      storagePath: join(folder, 'data'),
      clock: machineClock,
      log: nullLog,
    });
    onTestFinished(() => backend.close());
    const notifier = await startNotifier({ ...DEFAULT_OPTIONS, configFile, instance: 'a', backend });
    const response = await fetch(`${notifier.url}/api/tocsin/v1/cluster`);
    expect(await response.json()).toMatchObject({ self: 'a', mode: place === 'Redis' ? 'shared' : 'standalone' });
    await notifier.stop();
  });
});
