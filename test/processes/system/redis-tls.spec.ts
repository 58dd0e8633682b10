import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@tocsin/common/testing/free-port';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startStandalone } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = 'route: { receiver: a }\nreceivers: [{ name: a }]\n';

describe('the built program with a Redis that asks for client certificates', () => {
  it('names the flags if the files cannot be used', async () => {
    const authority = new TestAuthority();
    await started.add({ stop: async () => authority.remove() });
    const [{ certFile }, { keyFile }] = [authority.issue('a', 'IP:127.0.0.1'), authority.issue('b', 'IP:127.0.0.1')];
    const flags = [`--redis.tls-cert-file=${certFile}`, `--redis.tls-key-file=${keyFile}`];
    const redis = { url: 'rediss://127.0.0.1:1', prefix: 'x' };
    await expect(startStandalone({ config: CONFIG, redis, flags })).rejects.toThrow(
      /--redis\.tls-….*key values mismatch/s,
    );
  });

  it('uses the password file and the server name for alerts, pushed metrics, and the queue', async () => {
    const authority = new TestAuthority();
    await started.add({ stop: async () => authority.remove() });
    const { certFile, keyFile } = authority.issue('redis', 'DNS:redis.example');
    const port = await freePort();
    const files = { 'ca-cert-file': authority.caFile, 'cert-file': certFile, 'key-file': keyFile };
    const settings = Object.entries(files).flatMap(([name, file]) => [`--tls-${name}`, file]);
    const { url, prefix } = await started.add(startOwnRedis(['--tls-port', `${port}`, ...settings]));
    const admin = new Redis(url);
    await started.add({ stop: async () => admin.disconnect() });
    await admin.config('SET', 'requirepass', '50%off/today');
    const passwordFile = join(testDirectory(), 'password');
    writeFileSync(passwordFile, '50%off/today\n');
    const tocsin = await started.add(
      startStandalone({
        config: CONFIG,
        redis: { url: `rediss://127.0.0.1:${port}`, prefix },
        flags: [
          `--redis.password-file=${passwordFile}`,
          '--redis.tls-server-name=redis.example',
          `--redis.tls-ca-file=${authority.caFile}`,
          `--redis.tls-cert-file=${certFile}`,
          `--redis.tls-key-file=${keyFile}`,
        ],
      }),
    );
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Posted' })]);
    const pushed = await fetch(`${tocsin.evaluatorUrl}/metrics/job/backup`, { method: 'POST', body: 'a 1\n' });
    expect(pushed.status).toBe(200);
    const listClients = async () => String(await admin.client('LIST'));
    await waitFor('the consumer of the queue', async () => (await listClients()).includes('cmd=bzpopmin'));
    const keys = redisKeys(prefix);
    expect([await admin.hlen(keys.alerts()), await admin.hlen(keys.pushedGroups())]).toEqual([1, 1]);
  });
});
