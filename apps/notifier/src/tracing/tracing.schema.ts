import { hasEntries } from '@tocsin/common/records';
import { custom, type Decoder, float, optional, string, withDefault } from '@tocsin/config/decode';
import type { HeaderValues, TlsConfig } from '@tocsin/http/client/http-config';
import { type ConfigView, headersView, tlsConfigView } from '@tocsin/http/client/http-config-view';
import { httpHeaders } from '@tocsin/http/client/http-config.schema';
import { tlsConfig } from '@tocsin/http/client/tls-config.schema';
import { durationMs, field, flag, section, sectionView, type ValuesOf } from '../receivers/settings/field.schema';

const clientType: Decoder<'grpc' | 'http'> = custom(string, (type, report) =>
  type === 'grpc' || type === 'http'
    ? type
    : report(`expected tracing client type to be to be http or grpc, but got ${type}`),
);

const endpoint = custom(withDefault(string, ''), (text, report) =>
  text === '' ? report('tracing endpoint must be set') : text,
);

const isGzip = custom(withDefault(string, ''), (type, report) =>
  type === '' || type === 'gzip'
    ? type === 'gzip'
    : report(`invalid compression type ${type} provided, valid options: gzip`),
);

const fields = {
  clientType: field(withDefault(clientType, 'grpc' as const), (type) => type),
  /** The collector's address, as `host:port`. */
  endpoint: field(endpoint, (text) => text),
  /** The fraction of new traces that are sampled, from 0 to 1. */
  samplingFraction: field(withDefault(float, 0), (share) => (share === 0 ? undefined : share)),
  /** Whether to connect without TLS. */
  insecure: flag,
  tls: {
    key: 'tls_config',
    ...field<TlsConfig | null>(
      custom(optional(tlsConfig), (tls) => tls ?? null),
      (tls) => (tls === null ? undefined : { ...tlsConfigView(tls), insecure_skip_verify: tls.insecureSkipVerify }),
    ),
  },
  headers: field<Readonly<Record<string, HeaderValues>>>(httpHeaders, (all) =>
    hasEntries(all) ? headersView(all) : undefined,
  ),
  gzip: { key: 'compression', ...field(isGzip, (gzip) => (gzip ? 'gzip' : undefined)) },
  /** The timeout of one export. If it is 0, `OTEL_EXPORTER_OTLP_TIMEOUT` or the default applies. */
  timeoutMs: durationMs,
};

/** Where spans are sent with OTLP. Source: Alertmanager configuration, `tracing`. */
export type TracingConfig = ValuesOf<typeof fields>;

export const tracing: Decoder<TracingConfig | undefined> = optional(section(fields));

/** Returns the `tracing` section as the status API shows it. */
export function tracingView(config: TracingConfig): ConfigView {
  return sectionView(fields, config);
}
