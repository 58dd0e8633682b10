import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EmptySystem, whyNoEmptySystem } from '../../support/empty-system';
import { hasBuildah, Image } from '../../support/image';
import { Started } from '../../support/started';

const missing = whyNoEmptySystem() || (hasBuildah() ? '' : 'buildah');

/** Defines `wait_for TEXT`, which waits for the last background process to print the text to /data/output. */
const WAIT_FOR =
  'wait_for() { until grep -qs "$1" /data/output; do kill -0 $! || { cat /data/output; exit 1; }; sleep 0.2; done; }';

const toShell = (command: readonly string[]): string => command.map((word) => `'${word}'`).join(' ');

describe.skipIf(missing !== '' && !process.env['CI'])(`the container image${missing && ` (needs ${missing})`}`, () => {
  const started = new Started();
  let image: Image;

  beforeAll(async () => {
    const { system } = await started.add(EmptySystem.create());
    image = await started.add(new Image());
    await image.build(system);
  }, 30 * 60_000);
  afterAll(() => started.stopAll(), 5 * 60_000);

  it('notifies of an alert on a read-only file system without root, reports its health, and stops cleanly', async () => {
    const { Entrypoint, Healthcheck } = image.config;
    const checkHealth = toShell(Healthcheck.Test.slice(1));
    const output = await image.run(`
      ${WAIT_FOR}
      echo "user $(id -u)"
      touch /tmp/file || true
      ${checkHealth} || echo 'unhealthy before the start'
      ${toShell(Entrypoint)} quickstart > /data/output 2>&1 &
      wait_for 'Post a first alert'
      ${checkHealth}
      tocsin alert add HelloTocsin
      wait_for '^  HelloTocsin'
      kill $!
      wait $!
      cat /data/output`);
    expect(output).toMatch(/^user 1000\n.*Read-only file system\nunhealthy before the start\n/);
    expect(output).toContain('[FIRING]  to console');
  });

  it('runs the demo on a read-only file system', async () => {
    const output = await image.run(`
      ${WAIT_FOR}
      tocsin demo > /data/output 2>&1 &
      wait_for 'The demo is running'
      kill $!
      wait $!
      ls /data`);
    expect(output).toBe('output\n');
  });
});
