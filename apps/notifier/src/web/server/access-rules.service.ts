import { Injectable } from '@nestjs/common';
import type { HttpServerOptions } from '@tocsin/http/server/http-server-options';
import { readOwnHosts } from '@tocsin/http/server/web-access-control';
import { Platform } from '@tocsin/state/instance/platform';
import { WebAccess } from '../../config/web-access.service';
import { AddressOptions } from '../../addresses/address-options';
import { ServerUrls } from '../../addresses/server-urls';
import { WebOptions } from './web-options';

/** Tells the HTTP server who may use it: logins, origins, and host names. */
@Injectable()
export class AccessRulesService {
  constructor(
    private readonly options: WebOptions,
    private readonly addresses: AddressOptions,
    private readonly platform: Platform,
    private readonly urls: ServerUrls,
    private readonly access: WebAccess,
  ) {}

  toServerOptions(): Partial<HttpServerOptions> {
    const { options, urls } = this;
    const { externalUrl } = this.addresses;
    return {
      guard: this.access.guard,
      access: this.access.file,
      allowedOrigins: () => [urls.external, ...(options.allowedOrigins ?? [])],
      ...(options.allowsCors && { allowsCors: options.allowsCors }),
      // Without an external URL, people may open the web UI under any name.
      hosts: externalUrl ? readOwnHosts([externalUrl], this.platform.hostname) : null,
      checksHostOfReads: true,
      readOnlyBecause: options.readOnlyBecause,
    };
  }
}
