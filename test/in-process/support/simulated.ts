import { formatInputErrors, toInputErrors } from '@tocsin/common/errors/input-errors';
import { buildScenario, scenarioFields } from '@tocsin/notifier/insights/explain/simulation/scenario.schema';
import { prepareConfig } from '@tocsin/notifier/insights/explain/simulation/simulated-config.loader';
import { SimulatedNotifier } from '@tocsin/notifier/insights/explain/simulation/simulated-notifier.task';
import type { SimulatedNotification, Simulation } from '@tocsin/notifier/insights/explain/simulation/simulation';
import { z } from 'zod';
import { NOON_MS } from './notifier-run';

/** Simulates a scenario in the format of `POST /api/tocsin/v1/simulate`. */
export async function simulated(config: string, written: unknown, startMs = NOON_MS): Promise<Simulation> {
  const read = await prepareConfig(config, 'fallback');
  if (!read.ok) throw new Error(read.error);
  const parsed = z.strictObject(scenarioFields).safeParse(written);
  const built = parsed.success
    ? buildScenario(parsed.data, startMs)
    : { ok: false as const, errors: toInputErrors(parsed.error) };
  if (!built.ok) throw new Error(formatInputErrors(built.errors));
  return new SimulatedNotifier(read.config, built.scenario).run();
}

/**
 * Returns a line for each notification, such as `30s firing a, b; resolved c`. With `isNaming`, the receiver follows
 * the time.
 */
export function formatNotifications({ startMs, notifications }: Simulation, isNaming = false): string[] {
  return notifications.map((notification) => {
    const seconds = (notification.atMs - startMs) / 1_000;
    return [`${seconds}s`, isNaming ? notification.receiver : '', summarizeNotification(notification)]
      .filter(Boolean)
      .join(' ');
  });
}

/** Summarizes a notification, such as `firing a, b; resolved c`. */
function summarizeNotification({ alerts }: SimulatedNotification): string {
  const named = (isFiring: boolean) =>
    alerts
      .filter(({ endsAtMs }) => (endsAtMs === 0) === isFiring)
      .map(({ labels }) => labels['alertname'] ?? '?')
      .sort()
      .join(', ');
  const parts = [
    ['firing', named(true)],
    ['resolved', named(false)],
  ];
  return parts
    .filter(([, names]) => names !== '')
    .map((part) => part.join(' '))
    .join('; ');
}
