export interface Timers {
  groupWaitMs: number;
  groupIntervalMs: number;
  /** Default 4 h. */
  repeatIntervalMs?: number;
}

/**
 * Returns an `alertmanager.yml` with one webhook receiver, which groups by the label `group`. The default `timeout` is
 * long, because a request that times out on a busy machine is sent twice.
 */
export function webhookConfig(
  sinkUrl: string,
  { groupWaitMs, groupIntervalMs, repeatIntervalMs = 14_400_000 }: Timers,
  timeout = '1m',
): string {
  return `
route:
  receiver: sink
  group_by: [group]
  group_wait: ${groupWaitMs}ms
  group_interval: ${groupIntervalMs}ms
  repeat_interval: ${repeatIntervalMs}ms
receivers:
  - name: sink
    webhook_configs:
      - url: ${sinkUrl}
        timeout: ${timeout}
`;
}
