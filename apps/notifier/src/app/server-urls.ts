import { AppError } from '@tocsin/common/errors/app-error';
import { type ParsedExternalUrl, parseExternalUrl } from '@tocsin/http/server/external-url';
import type { NotifierOptions } from './notifier-options';
import { EXTERNAL_URL_INVALID } from './notifier.errors';

type Urls = Extract<ParsedExternalUrl, { ok: true }>;

/** The URLs at which this notifier can be reached. */
export class ServerUrls {
  private urls: Urls;

  /** Throws if `--web.external-url` is invalid. */
  constructor(
    private readonly options: Pick<NotifierOptions, 'externalUrl' | 'routePrefix' | 'hostname' | 'listen'>,
    private readonly isSecure: boolean,
  ) {
    const [first] = options.listen;
    this.urls = this.parse(first !== undefined && 'port' in first ? first.port : 0);
  }

  /** Without a trailing slash. */
  get external(): string {
    return this.urls.externalUrl;
  }

  /** Path prefix of all routes, without a trailing slash. */
  get routePrefix(): string {
    return this.urls.routePrefix;
  }

  /** Sets the actual port as soon as the listeners are open. The operating system chooses it for `--web.listen-address=:0`, and
   *  systemd for its sockets. */
  setPort(port: number): void {
    this.urls = this.parse(port);
  }

  private parse(port: number): Urls {
    const { externalUrl, routePrefix, hostname } = this.options;
    const urls = parseExternalUrl({ externalUrl, routePrefix, hostname, port, isSecure: this.isSecure });
    if (!urls.ok) throw new AppError(EXTERNAL_URL_INVALID, urls.error);
    return urls;
  }
}
