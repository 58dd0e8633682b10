import { randomUUID } from 'node:crypto';
import { chunk } from '@tocsin/common/collections';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';
import { describeError } from '@tocsin/common/log/log';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import { listKeys, rejectRunningInstances } from '@tocsin/state/backup/redis-installation';
import type { RedisBackend } from '@tocsin/state/instance/backend';
import { RedisEpoch } from '../../cluster/redis/redis-epoch.store';
import { toRestoringEpoch } from '../../cluster/outage-mode/state-phase';

const RENEW_INTERVAL_MS = 1_000;
const KEYS_PER_COMMAND = 500;

/** The error code for a restore that failed after it had begun to change keys. */
const RESTORE_INCOMPLETE = 'restore.incomplete';

/**
 * Replaces the state of an installation in Redis by what `fill` writes. Pushed metrics and the audit log are kept.
 * Throws if an instance is running.
 *
 * It holds the restore lock (see `RedisEpoch`), so a notifier that starts too early waits.
 */
export async function replaceRedisState(backend: RedisBackend, fill: () => Promise<void>): Promise<void> {
  const { redis, keys, clock } = backend;
  await rejectRunningInstances(backend);
  const oldEpoch = (await redis.commands.get(keys.epoch())) ?? '';
  // A restore adds to these keys instead of replacing them.
  const merged = [
    keys.pushedGroups(),
    keys.pushedGroupChanges(),
    keys.audit(),
    keys.blocks('audit'),
    keys.blockIndex('audit'),
  ];
  const kept = new Set([keys.epoch(), keys.alertPosition(), ...merged]);
  const oldKeys = (await listKeys(backend)).filter((key) => !kept.has(key));

  const epoch = new RedisEpoch(redis.commands, keys, randomUUID(), backend.unusableBecause);
  // Positions start at the time in microseconds, so that they are higher than those of any earlier state.
  const take = () => epoch.take(oldEpoch, clock.nowMs() * 1_000);
  if (oldEpoch.startsWith(toRestoringEpoch('')) || !(await take())) {
    throw new AppError(STORAGE_IN_USE, 'another process is restoring this Redis; try again in ten seconds');
  }
  const renewals = new PeriodicTask({
    clock,
    delayMs: () => RENEW_INTERVAL_MS,
    round: async () => void (await take()),
    report: IGNORE_FAILURES,
  });
  renewals.start();
  try {
    for (const batch of chunk(oldKeys, KEYS_PER_COMMAND)) {
      await redis.commands.unlink(batch);
    }
    await fill();
    await renewals.stop();
    if ((await epoch.publish()) === null) throw new Error('another process has taken over');
  } catch (error) {
    await renewals.stop();
    const advice = 'Redis now has an incomplete state, so run the command again before you start Tocsin';
    throw new AppError(RESTORE_INCOMPLETE, `${describeError(error)}; ${advice}`);
  }
}
