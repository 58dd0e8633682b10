import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import {
  bool,
  custom,
  type Decoder,
  duration,
  float,
  named,
  object,
  optional,
  string,
  withDefault,
} from '@tocsin/config/decode';
import type { HeaderValues, TlsConfig } from '@tocsin/http/client/http-config';
import { type ConfigView, headersView, tlsConfigView } from '@tocsin/http/client/http-config-view';
import { httpHeaders } from '@tocsin/http/client/http-config.schema';
import { tlsConfig } from '@tocsin/http/client/tls-config.schema';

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

const clientType: Decoder<'grpc' | 'http'> = custom(named(string, 'tracing.plain'), (type, report) =>
  type === 'grpc' || type === 'http'
    ? type
    : report(`expected tracing client type to be to be http or grpc, but got ${type}`),
);

const endpoint = custom(withDefault(string, ''), (text, report) =>
  text === '' ? report('tracing endpoint must be set') : text,
);

const compression = custom(withDefault(string, ''), (type, report) =>
  type === '' || type === 'gzip' ? type : report(`invalid compression type ${type} provided, valid options: gzip`),
);

const fields = object(
  {
    client_type: withDefault(clientType, 'grpc' as const),
    endpoint,
    compression,
    sampling_fraction: withDefault(float, 0),
    insecure: withDefault(bool, false),
    tls_config: optional(tlsConfig),
    headers: httpHeaders,
    timeout: withDefault(duration, 0),
  },
  'tracing.plain',
);

/** The `tracing` section. */
export const tracing: Decoder<TracingConfig | undefined> = optional(
  custom(fields, (raw): TracingConfig => ({
    clientType: raw.client_type,
    endpoint: raw.endpoint,
    samplingFraction: raw.sampling_fraction,
    insecure: raw.insecure,
    tls: raw.tls_config ?? null,
    headers: raw.headers,
    gzip: raw.compression === 'gzip',
    timeoutMs: raw.timeout,
  })),
);
