import { Injectable } from '@nestjs/common';
import { describeError } from '@tocsin/common/log/log';
import { type Failure, toFailure } from '@tocsin/go/failure';
import type { IntegrationRegistry } from '../../receivers/configured.integration';
import { ConfigSource } from '../config-source.service';
import type { NotifierConfig } from '../notifier-config';
import { WebAccess } from '../web-access.service';

/** A configuration that is ready to replace the running one. */
export interface PreparedConfig {
  readonly ok: true;
  readonly config: NotifierConfig;
  readonly integrations: IntegrationRegistry;
  readonly applyAccessFile: (() => void) | undefined;
}

/** Reads the files for a reload and builds their integrations, without changing the running configuration. */
@Injectable()
export class PrepareConfigService {
  constructor(
    private readonly source: ConfigSource,
    private readonly access: WebAccess,
  ) {}

  /** Returns the new configuration, or the reason why it can't be used. Never throws. */
  async prepare(): Promise<PreparedConfig | Failure> {
    try {
      const loaded = await this.source.load();
      if (!loaded.ok) return loaded;
      const applyAccessFile = this.access.file?.prepareReload();
      return { ...loaded, applyAccessFile, integrations: await this.source.buildIntegrations(loaded.config) };
    } catch (error) {
      return toFailure(describeError(error));
    }
  }
}
