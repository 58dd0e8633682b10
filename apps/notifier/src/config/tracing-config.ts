import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { HeaderValues, TlsConfig } from '@tocsin/http/client/http-config';
import { type ConfigView, headersView, tlsConfigView } from '@tocsin/http/client/http-config-view';

/** Where spans are sent with OTLP. Source: Alertmanager configuration, `tracing`. */
export interface TracingConfig {
  readonly clientType: 'grpc' | 'http';
  /** `host:port`. */
  readonly endpoint: string;
  /** Share of new traces that is sent, 0 … 1. Default 0. */
  readonly samplingFraction: number;
  /** Without TLS. */
  readonly insecure: boolean;
  readonly tls: TlsConfig | null;
  readonly headers: Readonly<Record<string, HeaderValues>>;
  readonly gzip: boolean;
  /** Timeout of an export, ms; 0: the default of the client. */
  readonly timeoutMs: number;
}

/** The section in the shown configuration. */
export function tracingView(tracing: TracingConfig): ConfigView {
  const { clientType, endpoint, samplingFraction, insecure, tls, headers, gzip, timeoutMs } = tracing;
  return {
    client_type: clientType,
    endpoint,
    ...(samplingFraction !== 0 && { sampling_fraction: samplingFraction }),
    ...(insecure && { insecure }),
    ...(tls && { tls_config: { ...tlsConfigView(tls), insecure_skip_verify: tls.insecureSkipVerify } }),
    ...(Object.keys(headers).length > 0 && { headers: headersView(headers) }),
    ...(gzip && { compression: 'gzip' }),
    ...(timeoutMs > 0 && { timeout: formatPrometheusDuration(timeoutMs) }),
  };
}
