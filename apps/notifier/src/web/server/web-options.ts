/** The flags that limit the HTTP server's requests and control cross-origin access. */
export abstract class WebOptions {
  /**
   * The maximum number of concurrent GET requests. Default: the number of CPUs, at least 8. Source:
   * `--web.get-concurrency`.
   */
  abstract readonly getConcurrency: number;
  /** The time limit of a request, ms. Null if there is none. Source: `--web.timeout`. */
  abstract readonly webTimeoutMs: number | null;
  /** Other origins from which browsers may send write requests. Default: none. Source: `--web.allowed-origins`. */
  abstract readonly allowedOrigins?: readonly string[];
  /**
   * Returns whether CORS lets an origin use the API, without the browser's saved credentials. By default, no origin
   * may. Source: `--web.cors.origin`.
   */
  abstract readonly allowsCors?: (origin: string) => boolean;
  /** The error with which a shadow rejects all changes. Absent in any other notifier. */
  abstract readonly readOnlyBecause?: string;
}
