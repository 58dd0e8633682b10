import { AppError } from '@tocsin/common/errors/app-error';
import { describeError } from '@tocsin/common/log/log';
import { NO_TLS_CONFIG, type TlsFiles } from '@tocsin/http/client/http-config';
import { TlsOptions } from '@tocsin/http/client/tls-options';

/** `serverName` replaces the hosts of the URL for SNI and for checking certificates. */
export type RedisTlsSettings = TlsFiles & { readonly serverName?: string };

/**
 * Loads the certificates for a `rediss://` URL, and reloads them when their files change. Throws if they are unusable.
 */
export function loadRedisCertificates(files: RedisTlsSettings | undefined): TlsOptions {
  try {
    return new TlsOptions({ ...NO_TLS_CONFIG, ...files });
  } catch (error) {
    const reason = describeError(error instanceof Error ? (error.cause ?? error) : error);
    throw new AppError('ERR_REDIS_TLS', `cannot use the certificates for Redis (--redis.tls-…): ${reason}`, {
      cause: error,
    });
  }
}
