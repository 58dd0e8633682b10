import type { Clock } from '@tocsin/common/time/clock';
import type { EgressPolicy } from '@tocsin/http/client/egress.client';
import type { ClientSpans } from '@tocsin/http/client/http-spans';
import type { Templates } from '../templates/templates';

/** What integrations need besides their own configuration. */
export interface IntegrationContext extends OutgoingContext {
  readonly templates: Templates;
}

/** The part that does not depend on the configuration file. */
export interface OutgoingContext {
  /** `Tocsin/<version>`. */
  readonly userAgent: string;
  /** Without a trailing slash. May be called only after the server listens. */
  externalUrl(): string;
  readonly clock: Clock;
  /** For `proxy_from_environment`. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Traces requests to receivers. Default: no tracing. */
  readonly spans?: ClientSpans;
  /** Hosts that the configuration may name. Default: all. */
  readonly egress?: EgressPolicy;
}
