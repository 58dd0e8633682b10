import { Injectable } from '@nestjs/common';
import { AppError } from '@tocsin/common/errors/app-error';
import { parseExternalUrl } from '@tocsin/http/server/listen-address';
import { Platform } from '@tocsin/state/instance/platform';
import { AddressOptions } from './address-options';

/** The URLs at which this notifier can be reached. */
@Injectable()
export class ServerUrls {
  /** The external URL for links in notifications, without a trailing slash. */
  external = '';
  /** Path prefix of all routes, without a trailing slash. */
  routePrefix = '';

  /** Throws if `--web.external-url` is invalid. */
  constructor(
    private readonly options: AddressOptions,
    private readonly platform: Platform,
  ) {
    const [first] = options.listen;
    this.setListener(first !== undefined && 'port' in first ? first.port : 0, false);
  }

  /**
   * Updates the URLs with the actual port and scheme once the listeners are open. The port isn't known earlier with
   * `--web.listen-address=:0` or systemd socket activation.
   */
  setListener(port: number, isSecure: boolean): void {
    const { externalUrl, routePrefix } = this.options;
    const { hostname } = this.platform;
    const urls = parseExternalUrl({ externalUrl, routePrefix, hostname, port, isSecure });
    if (!urls.ok) throw new AppError('external-url.invalid', urls.error);
    this.external = urls.externalUrl;
    this.routePrefix = urls.routePrefix;
  }
}
