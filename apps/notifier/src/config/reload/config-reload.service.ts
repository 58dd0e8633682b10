import { Injectable } from '@nestjs/common';
import { ConfigReloader } from '@tocsin/common/lifecycle/config-reloader';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { describeError } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { type Failure, toFailure } from '@tocsin/go/failure';
import type { Reloader } from '@tocsin/http/server/base.controller';
import { applyOverrides } from '../../on-call/shifts/live-override';
import type { IntegrationRegistry } from '../../receivers/configured.integration';
import { ActiveConfig } from '../active-config';
import { ConfigSource, type LoadResult } from '../config-source.service';
import type { NotifierConfig } from '../notifier-config';
import { WebAccess } from '../web-access.service';
import { ConfigActivationService } from './config-activation.service';
import { ReloadEffectsService } from './reload-effects.service';
import { ReloadReportService } from './reload-report.service';
import { findRemovedByReload, type ReplacedConfig } from './removed-by-reload';
import { UsedConfigsService } from './used-configs.service';

/** A configuration that is ready to replace the running one. */
interface PreparedConfig {
  readonly ok: true;
  readonly config: NotifierConfig;
  readonly integrations: IntegrationRegistry;
  readonly applyAccessFile: (() => void) | undefined;
}

/** Replaces the running configuration atomically, after all steps that can fail have succeeded. */
@Injectable()
export class ConfigReloadService implements Reloader {
  private readonly reloads: ConfigReloader<LoadResult>;
  private lastChange: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly source: ConfigSource,
    private readonly access: WebAccess,
    private readonly active: ActiveConfig,
    private readonly activation: ConfigActivationService,
    private readonly usedConfigs: UsedConfigsService,
    private readonly effects: ReloadEffectsService,
    private readonly report: ReloadReportService,
    clock: Clock,
  ) {
    this.reloads = new ConfigReloader(() => this.reloadOnce(), clock);
  }

  /** Reloads the configuration files. After any error, it returns the error and keeps the running configuration. */
  reload(): Promise<LoadResult> {
    return this.reloads.reload();
  }

  /** Resolves when the current reload has finished. */
  @OnStop('intake', 'reload')
  stop(): Promise<void> {
    return this.reloads.stop();
  }

  /** Runs `change` after all earlier changes to the running configuration, including reloads, have finished. */
  runExclusively<T>(change: () => Promise<T>): Promise<T> {
    const changed = this.lastChange.then(change);
    this.lastChange = changed.catch(() => undefined);
    return changed;
  }

  private async reloadOnce(): Promise<LoadResult> {
    const loaded = await this.prepare();
    if (!loaded.ok) return this.failed(loaded.error, loaded.cause);
    return this.runExclusively(() => this.replace(loaded));
  }

  /** Reads the files and builds their integrations, or returns why they can't be used. Never throws. */
  private async prepare(): Promise<PreparedConfig | (Failure & { readonly cause?: unknown })> {
    try {
      const loaded = await this.source.load();
      if (!loaded.ok) return loaded;
      const applyAccessFile = this.access.file?.prepareReload();
      return { ...loaded, applyAccessFile, integrations: await this.source.buildIntegrations(loaded.config) };
    } catch (error) {
      return { ...toFailure(describeError(error)), cause: error };
    }
  }

  private async replace(loaded: PreparedConfig): Promise<LoadResult> {
    const { config, integrations } = loaded;
    const { active, activation, usedConfigs } = this;
    const old = { ...active };
    try {
      // If the configuration text is unchanged, keep the routes and groups. Still replace the rest, because templates
      // and secrets in other files may have changed.
      if (config.hash === old.config.hash) {
        const withOldRoutes = { ...config, routes: old.config.routes };
        Object.assign(active, { integrations, config: applyOverrides(withOldRoutes, old.config.liveOverrides) });
      } else {
        await activation.activate(await usedConfigs.withKeptIds(config), integrations);
      }
    } catch (error) {
      void integrations.close();
      return this.failed(`group timers could not be copied: ${describeError(error)}`, error);
    }
    loaded.applyAccessFile?.();
    void old.integrations.close();
    this.effects.afterActivation();
    const replaced: ReplacedConfig = {
      hash: old.config.hash,
      partition: old.config.routes.partition,
      groups: old.groups,
      integrations: old.integrations.all().map(({ key }) => key),
    };
    usedConfigs.reloaded(findRemovedByReload(replaced, active));
    await activation.updateTimers(old.config.routes);
    this.report.reportSuccess(config);
    await this.effects.afterReload();
    return loaded;
  }

  private async failed(error: string, cause: unknown): Promise<LoadResult> {
    await this.report.reportFailure(error, cause);
    return { ok: false, error };
  }
}
