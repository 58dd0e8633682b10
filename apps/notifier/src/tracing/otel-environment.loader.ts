import { posix } from 'node:path';
import { getNumberFromEnv, getStringFromEnv, getStringListFromEnv, parseKeyPairsIntoRecord } from '@opentelemetry/core';
import { type Resource, resourceFromAttributes } from '@opentelemetry/resources';
import type { BatchSpanProcessorOptions, SpanLimits } from '@opentelemetry/sdk-trace';
import { describeError, type Log } from '@tocsin/common/log/log';
import { hasEntries } from '@tocsin/common/records';
import { Secret } from '@tocsin/config/secret';
import { type HeaderValues, NO_TLS_CONFIG, type TlsConfig } from '@tocsin/http/client/http-config';
import { TlsOptions } from '@tocsin/http/client/tls-options';
import type { TracingConfig } from './tracing.schema';

/** The `tracing` section, completed with environment variables and defaults. */
export interface ExporterConfig extends TracingConfig {
  /** The URL path of exports over HTTP. */
  readonly path: string;
}

/** Source: OTLP exporter specification. */
const DEFAULT_TIMEOUT_MS = 10_000;
const DEFAULT_PATH = '/v1/traces';

/** The time limit for an export, including its retries. */
const DEFAULT_EXPORT_LIMIT_MS = 60_000;

/** Node.js fires a timer with a longer delay immediately. */
const MAX_INTEGER = 2 ** 31 - 1;

/** Source: RFC 9110, `token`. */
const HEADER_NAME = /^[!#$%&'*+.^`|~\w-]+$/;

const PAIRS = 'name=value pairs that are percent-encoded and separated by commas';

/**
 * Reads the standard `OTEL_…` environment variables that have an effect in Alertmanager. Never throws: as the
 * specification requires, an invalid value is logged and ignored.
 */
export class OtelEnvironment {
  constructor(private readonly log: Log) {}

  /** Fills in the settings that `config` leaves out. Source: opentelemetry-go, `otlpconfig.getOptionsFromEnv`. */
  completeConfig(config: TracingConfig): ExporterConfig {
    const url = this.readUrl();
    const tls = config.tls ?? (config.insecure ? null : this.readTls());
    return {
      ...config,
      path: url?.pathname ?? DEFAULT_PATH,
      tls,
      // A variable never turns off TLS for someone who has configured it.
      insecure: config.insecure || (tls === null && this.isInsecure(url)),
      headers: hasEntries(config.headers) ? config.headers : this.readHeaders(),
      gzip: config.gzip || this.readChoice(chooseVariable('COMPRESSION'), ['gzip', 'none']) === 'gzip',
      timeoutMs: config.timeoutMs || (this.readInteger(chooseVariable('TIMEOUT'), 1) ?? DEFAULT_TIMEOUT_MS),
    };
  }

  /** Returns the attributes in `OTEL_RESOURCE_ATTRIBUTES`. */
  readResource(): Resource {
    return resourceFromAttributes(Object.fromEntries(this.readPairs('OTEL_RESOURCE_ATTRIBUTES')));
  }

  /** Returns how spans are queued and batched. */
  readBatchOptions(): Omit<BatchSpanProcessorOptions, 'exporter'> {
    return {
      scheduledDelayMillis: this.readInteger('OTEL_BSP_SCHEDULE_DELAY', 0) ?? 5_000,
      exportTimeoutMillis: this.readInteger('OTEL_BSP_EXPORT_TIMEOUT', 1) ?? DEFAULT_EXPORT_LIMIT_MS,
      maxQueueSize: this.readInteger('OTEL_BSP_MAX_QUEUE_SIZE', 1) ?? 2_048,
      maxExportBatchSize: this.readInteger('OTEL_BSP_MAX_EXPORT_BATCH_SIZE', 1) ?? 512,
    };
  }

  /** Returns the limits of one span. Tocsin's spans have no events, and their links have no attributes. */
  readSpanLimits(): SpanLimits {
    const readAttributeLimit = (limit: string, min: number): number | undefined =>
      this.readInteger(`OTEL_SPAN_ATTRIBUTE_${limit}`, min) ?? this.readInteger(`OTEL_ATTRIBUTE_${limit}`, min);
    return {
      attributeCountLimit: readAttributeLimit('COUNT_LIMIT', 0) ?? 128,
      attributeValueLengthLimit: readAttributeLimit('VALUE_LENGTH_LIMIT', 1) ?? Infinity,
      linkCountLimit: this.readInteger('OTEL_SPAN_LINK_COUNT_LIMIT', 0) ?? 128,
    };
  }

  /** Returns the URL for traces. Its host has no effect, because `tracing` requires an `endpoint`. */
  private readUrl(): URL | undefined {
    const name = chooseVariable('ENDPOINT');
    const text = readText(name);
    if (text === '') return undefined;
    const url = URL.parse(text);
    if (url?.protocol !== 'http:' && url?.protocol !== 'https:') return this.warn(name, 'an http:// or https:// URL');
    if (name === 'OTEL_EXPORTER_OTLP_ENDPOINT') url.pathname = posix.join(url.pathname, DEFAULT_PATH);
    return url;
  }

  private isInsecure(url: URL | undefined): boolean {
    const choice = this.readChoice(chooseVariable('INSECURE'), ['true', 'false']);
    return choice === undefined ? url?.protocol === 'http:' : choice === 'true';
  }

  /** Returns the certificates, or null if there are none. Unusable files are ignored, so that the notifier still starts. */
  private readTls(): TlsConfig | null {
    const names = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'].map(chooseVariable);
    const [caFile = '', certFile = '', keyFile = ''] = names.map(readText);
    const hasClient = certFile !== '' && keyFile !== '';
    if (caFile === '' && !hasClient) return null;
    const tls = { ...NO_TLS_CONFIG, caFile, ...(hasClient && { certFile, keyFile }) };
    try {
      void new TlsOptions(tls);
      return tls;
    } catch (error) {
      const used = names.filter((name) => readText(name) !== '');
      this.warn(used.join(', '), `the path of a PEM file (${describeError(error)})`);
      return NO_TLS_CONFIG;
    }
  }

  /** Returns the headers as secrets, because they usually hold the collector's key. */
  private readHeaders(): TracingConfig['headers'] {
    const name = chooseVariable('HEADERS');
    const headers: Record<string, HeaderValues> = {};
    for (const [header, value] of this.readPairs(name)) {
      if (HEADER_NAME.test(header)) headers[header] = { values: [], secrets: [new Secret(value)], files: [] };
      else this.warn(name, 'valid names of HTTP headers');
    }
    return headers;
  }

  /** Returns the valid pairs of a list, like Alertmanager. The SDK's `envDetector` drops all if one is invalid. */
  private readPairs(name: string): [string, string][] {
    return (getStringListFromEnv(name) ?? []).flatMap((entry) => {
      // The SDK would cut a value at a semicolon, but Alertmanager sends all of it.
      const pairs = Object.entries(parseKeyPairsIntoRecord(entry.replaceAll(';', '%3B')));
      if (pairs.length === 0) this.warn(name, PAIRS);
      return pairs;
    });
  }

  private readChoice(name: string, choices: readonly string[]): string | undefined {
    const text = readText(name).toLowerCase();
    if (text === '') return undefined;
    return choices.includes(text) ? text : this.warn(name, choices.join(' or '));
  }

  private readInteger(name: string, min: number): number | undefined {
    if (readText(name) === '') return undefined;
    const value = getNumberFromEnv(name) ?? NaN;
    const isValid = Number.isInteger(value) && value >= min && value <= MAX_INTEGER;
    return isValid ? value : this.warn(name, `an integer from ${min} to ${MAX_INTEGER}`);
  }

  /** Logs a warning without the variable's value, which may be a secret. */
  private warn(variable: string, expected: string): undefined {
    this.log.warn('Ignoring an invalid value in an OpenTelemetry environment variable', { variable, expected });
  }
}

/** Returns the name of an exporter variable: the one for traces if it is set, or else the one for all signals. */
function chooseVariable(setting: string): string {
  const forTraces = `OTEL_EXPORTER_OTLP_TRACES_${setting}`;
  return readText(forTraces) === '' ? `OTEL_EXPORTER_OTLP_${setting}` : forTraces;
}

function readText(name: string): string {
  return getStringFromEnv(name)?.trim() ?? '';
}
