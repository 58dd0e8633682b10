import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import type { DatasourceOptions } from '../datasource/datasource-servers.client';

/** Options for a datasource without credentials. */
export function aDatasource(...urls: readonly string[]): DatasourceOptions {
  return {
    urls,
    http: DEFAULT_HTTP_CONFIG,
    timeoutMs: 30_000,
    maxResponseBytes: 256 * 1024 * 1024,
    maxConcurrency: 100,
  };
}
