import { Injectable } from '@nestjs/common';
import type { ProcessHealth } from '@tocsin/http/server/base.controller';
import { findFatalStorageProblem } from './backend';
import { Platform } from './platform';

/** Reports a process as unhealthy if its storage has failed in a way that only a restart can fix. */
@Injectable()
export class StorageHealth implements ProcessHealth {
  constructor(private readonly platform: Platform) {}

  unhealthyBecause(): string | null {
    return findFatalStorageProblem(this.platform.backend);
  }
}
