import type { EgressPolicy } from '@tocsin/http/client/egress';
import type { ListenAddress } from '@tocsin/http/server/listen-address';

/** The flags that set where the notifier listens, under which URL clients reach it, and where it may connect. */
export abstract class AddressOptions {
  /** Source: `--web.listen-address`. */
  abstract readonly listen: readonly ListenAddress[];
  /** Source: `--web.external-url`. */
  abstract readonly externalUrl: string | undefined;
  /** Source: `--web.route-prefix`. */
  abstract readonly routePrefix: string | undefined;
  /**
   * Where receivers and tracing may send requests. Source: `--receiver.allowed-hosts`,
   * `--receiver.block-private-addresses`.
   */
  abstract readonly egress: EgressPolicy;
}
