import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { Health } from '@tocsin/api/health';
import type { ConfigLint, RunningConfig, Status } from '@tocsin/api/status';
import { request } from '../../api/request';

/** The version and configuration of the responding notifier. */
export interface RunningNotifier {
  readonly status: Status;
  /** The configuration as YAML, without secrets. */
  readonly config: string;
  readonly warnings: ConfigLint['findings'];
}

/** Loads the running configuration once `health` is known. It can be long, so it is loaded again only after a reload. */
export function useRunningConfig(health: Health | undefined) {
  const loadTimes = health?.members.map(({ report }) => report?.reload.loadedAt);
  return useQuery({
    queryKey: ['status', loadTimes],
    queryFn: async ({ signal }): Promise<RunningNotifier> => {
      const [status, { config }, lint] = await Promise.all([
        request<Status>('v2/status', { signal }),
        request<RunningConfig>('tocsin/v1/config', { signal }),
        request<ConfigLint>('tocsin/v1/config/lint', { signal }),
      ]);
      return { status, config, warnings: lint.findings };
    },
    enabled: health !== undefined,
    staleTime: Infinity,
    placeholderData: keepPreviousData,
  });
}
