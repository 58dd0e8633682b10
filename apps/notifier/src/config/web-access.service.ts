import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { AccessFile } from '@tocsin/http/server/access/access-file.loader';
import { openWebAccessControl, WebAccessControl } from '@tocsin/http/server/web-access-control';
import { AddressOptions } from '../addresses/address-options';

/** The flags that restrict who can access the notifier. */
export abstract class AccessOptions {
  /** The file with the server's TLS settings, users, and headers. Source: `--web.config.file`. */
  abstract readonly webConfigFile: string | null;
  /** The file with logins and roles. Without it, no roles apply. Source: `--access.file`. */
  abstract readonly accessFile?: string | null;
}

/** Holds the access control of the HTTP server. Throws if `--web.config.file` or `--access.file` is invalid. */
@Injectable()
export class WebAccess {
  /** Null without `--web.config.file`. */
  readonly guard: WebAccessControl | null;
  /** Null without `--access.file`. */
  readonly file: AccessFile | null;

  constructor({ webConfigFile, accessFile }: AccessOptions, { externalUrl }: AddressOptions, clock: Clock, log: Log) {
    this.guard = openWebAccessControl(webConfigFile, clock, log);
    const use = { signsIn: true, hasExternalUrl: externalUrl !== undefined };
    this.file = accessFile ? new AccessFile(accessFile, use, clock, log) : null;
  }
}
