import { freePort } from '@tocsin/common/testing/free-port';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startStandalone } from '../../support/tocsin';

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

  it('stores alerts and pushed metrics there', async () => {
    const authority = new TestAuthority();
    await started.add({ stop: async () => authority.remove() });
    const { certFile, keyFile } = authority.issue('redis', 'IP:127.0.0.1');
    const port = await freePort();
    const files = { 'ca-cert-file': authority.caFile, 'cert-file': certFile, 'key-file': keyFile };
    const settings = Object.entries(files).flatMap(([name, file]) => [`--tls-${name}`, file]);
    const { url, prefix } = await started.add(startOwnRedis(['--tls-port', `${port}`, ...settings]));
    const tocsin = await started.add(
      startStandalone({
        config: CONFIG,
        redis: { url: `rediss://127.0.0.1:${port}`, prefix },
        flags: [
          `--redis.tls-ca-file=${authority.caFile}`,
          `--redis.tls-cert-file=${certFile}`,
          `--redis.tls-key-file=${keyFile}`,
        ],
      }),
    );
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Posted' })]);
    const pushed = await fetch(`${tocsin.evaluatorUrl}/metrics/job/backup`, { method: 'POST', body: 'a 1\n' });
    expect(pushed.status).toBe(200);
    const admin = new Redis(url);
    await started.add({ stop: async () => admin.disconnect() });
    const keys = redisKeys(prefix);
    expect([await admin.hlen(keys.alerts()), await admin.hlen(keys.pushedGroups())]).toEqual([1, 1]);
  });
});
