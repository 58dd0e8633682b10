import type { Log } from '@tocsin/common/log/log';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import type { Backend } from './backend.client';

/** What the applications in this process share. */
export interface Platform {
  readonly build: BuildInfo;
  readonly hostname: string;
  /** Unique among all processes of an installation. */
  readonly instance: string;
  readonly backend: Backend;
  readonly log: Log;
}
