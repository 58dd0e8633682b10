import { nullLog } from '@tocsin/common/log/log';
import { NO_BUILD } from '@tocsin/common/testing/no-build';
import type { NotifierOptions } from '../notifier-options';

/** The defaults of the flags, but with a free port, and without randomness in the delays between retries. */
export const DEFAULT_OPTIONS: Omit<NotifierOptions, 'configFile' | 'instance' | 'backend'> = {
  listen: [{ host: '127.0.0.1', port: 0 }],
  externalUrl: undefined,
  extensionsFile: null,
  onCallFile: null,
  variables: null,
  routePrefix: undefined,
  matcherMode: 'fallback',
  forgetIntervalMs: 1_800_000,
  dataRetentionMs: 432_000_000,
  maintenanceIntervalMs: 900_000,
  maxSilences: null,
  maxSilenceBytes: null,
  logSilences: false,
  perAlertnameLimit: null,
  heapLimitBytes: 4 * 2 ** 30,
  dispatchStartDelayMs: 0,
  getUptimeMs: () => 0,
  jitter: { next: () => 0.5 },
  restartTimersOnReload: false,
  getConcurrency: 8,
  webTimeoutMs: null,
  webConfigFile: null,
  egress: { refusal: () => null },
  timelineRetentionMs: 3_024_000_000,
  evaluator: () => null,
  timelineMaxEntries: 200_000,
  auditRetentionMs: 400 * 86_400_000,
  redisOutageGraceMs: 30_000,
  storagePath: null,
  features: {
    receiverNameInMetrics: false,
    alertNamesInMetrics: false,
    groupKeyInMetrics: false,
  },
  build: { ...NO_BUILD, version: 'test' },
  hostname: 'localhost',
  log: nullLog,
};
