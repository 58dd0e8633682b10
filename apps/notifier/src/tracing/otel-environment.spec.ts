import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { NO_TLS_CONFIG } from '@tocsin/http/client/http-config';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { OtelEnvironment } from './otel-environment.loader';
import type { TracingConfig } from './tracing.schema';

const SECTION: TracingConfig = {
  clientType: 'http',
  endpoint: 'collector:4318',
  samplingFraction: 1,
  insecure: false,
  tls: null,
  headers: {},
  gzip: false,
  timeoutMs: 0,
};

afterEach(() => vi.unstubAllEnvs());

/** Returns all settings and warnings. A name that doesn't start with `OTEL_` is one of the exporter's. */
function read(variables: Record<string, string>, section: Partial<TracingConfig> = {}) {
  for (const [name, value] of Object.entries(variables))
    vi.stubEnv(name.startsWith('OTEL_') ? name : `OTEL_EXPORTER_OTLP_${name}`, value);
  const warnings: LogFields[] = [];
  const environment = new OtelEnvironment({ ...nullLog, warn: (_, fields = {}) => void warnings.push(fields) });
  return {
    ...environment.completeConfig({ ...SECTION, ...section }),
    ...environment.readBatchOptions(),
    ...environment.readSpanLimits(),
    attributes: environment.readResource().attributes,
    warnings,
  };
}

describe('OtelEnvironment', () => {
  it.each<[Record<string, string>, object]>([
    [{}, { path: '/v1/traces', insecure: false, gzip: false, timeoutMs: 10_000 }],
    [{ ENDPOINT: 'https://other/otlp/' }, { endpoint: 'collector:4318', path: '/otlp/v1/traces', insecure: false }],
    [
      { ENDPOINT: 'https://other/otlp', TRACES_ENDPOINT: 'http://other' },
      { path: '/', insecure: true },
    ],
    [{ ENDPOINT: 'http://other', INSECURE: 'false' }, { insecure: false }],
    [{ INSECURE: 'TRUE' }, { insecure: true }],
    [{ COMPRESSION: 'gzip', TRACES_COMPRESSION: '' }, { gzip: true }],
    [{ COMPRESSION: 'gzip', TRACES_COMPRESSION: 'none' }, { gzip: false }],
    [{ TIMEOUT: '1', TRACES_TIMEOUT: '2' }, { timeoutMs: 2 }],
    [{ OTEL_RESOURCE_ATTRIBUTES: 'team = a%20b' }, { attributes: { team: 'a b' } }],
    [{ OTEL_BSP_SCHEDULE_DELAY: '7' }, { scheduledDelayMillis: 7 }],
    [{ OTEL_BSP_EXPORT_TIMEOUT: '7' }, { exportTimeoutMillis: 7 }],
    [{ OTEL_BSP_MAX_QUEUE_SIZE: '7' }, { maxQueueSize: 7 }],
    [{ OTEL_ATTRIBUTE_COUNT_LIMIT: '1', OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT: '2' }, { attributeCountLimit: 2 }],
    [{ OTEL_SPAN_LINK_COUNT_LIMIT: '0' }, { linkCountLimit: 0 }],
  ])('reads %j', (variables, expected) => {
    expect(read(variables)).toMatchObject({ ...expected, warnings: [] });
  });

  it('prefers the settings of the file', () => {
    const headers = { a: { values: ['1'], secrets: [], files: [] } };
    const section = { headers, gzip: true, timeoutMs: 5, tls: NO_TLS_CONFIG };
    const variables = { HEADERS: 'b=2', COMPRESSION: 'none', TIMEOUT: '9', CERTIFICATE: 'ca.pem', INSECURE: 'true' };
    const settings = read(variables, section);
    expect(settings).toMatchObject({ ...section, insecure: false, warnings: [] });
    expect(settings.headers).toEqual(headers);
  });

  it.each([
    ['ENDPOINT', 'hush:4318'],
    ['HEADERS', 'x-key: hush'],
    ['HEADERS', 'x-key: hush=='],
    ['HEADERS', 'x-key=hush%'],
    ['COMPRESSION', 'zstd'],
    ['TIMEOUT', '10s'],
    ['OTEL_BSP_MAX_EXPORT_BATCH_SIZE', '0'],
    ['OTEL_RESOURCE_ATTRIBUTES', 'hush'],
  ])('ignores %s=%s, and names only the variable in its warning', (name, value) => {
    const defaults = read({});
    const settings = read({ [name]: value });
    const warning = { variable: expect.stringContaining(name), expected: expect.not.stringContaining('hush') };
    expect(settings).toEqual({ ...defaults, warnings: [warning] });
  });

  it('keeps the valid entries of a list', () => {
    const { headers, attributes } = read({ HEADERS: 'a b=1,key=2', OTEL_RESOURCE_ATTRIBUTES: 'team=db,x,query=a=b' });
    expect(Object.keys(headers)).toEqual(['key']);
    expect(attributes).toEqual({ team: 'db', query: 'a=b' });
  });

  it('ignores a certificate that is missing, but keeps TLS on', () => {
    expect(read({ CERTIFICATE: '/missing.pem', INSECURE: 'true' })).toMatchObject({
      tls: NO_TLS_CONFIG,
      insecure: false,
      warnings: [{ variable: 'OTEL_EXPORTER_OTLP_CERTIFICATE', expected: expect.stringContaining('/missing.pem') }],
    });
  });
});
