import { Injectable } from '@nestjs/common';
import { LifecycleService } from '@tocsin/common/lifecycle/lifecycle.service';
import { LastReload } from '@tocsin/config/last-reload.service';
import type { TextMap } from '@tocsin/go/maps';
import { encodeMemberReport } from '@tocsin/state/instance/member-report';
import { Platform } from '@tocsin/state/instance/platform';
import { ActiveConfig } from '../../config/active-config';

/** Provides what this notifier tells the others about itself with each heartbeat. */
@Injectable()
export class InstanceDetailsService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly lastReload: LastReload,
    private readonly platform: Platform,
    private readonly lifecycle: LifecycleService,
  ) {}

  /** Returns the hashes of the configuration and the routes, the version, and the outcome of the last reload. */
  read(): TextMap {
    const { hash, routes } = this.active.config;
    const errors = this.platform.unhandledErrors?.count ?? 0;
    const report = encodeMemberReport(this.platform, this.lifecycle.startedAtMs, this.lastReload.status, errors);
    return { config: String(hash), routes: routes.partition, ...report };
  }
}
