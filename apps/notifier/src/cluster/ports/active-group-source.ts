import { Injectable } from '@nestjs/common';
import { ActiveConfig } from '../../config/active-config';
import { RetentionOptions } from '../../storage/shared-rows/retention-options';
import { type GroupSource, type KnownGroups, knownGroups } from './state-ports';

@Injectable()
export class ActiveGroupSource implements GroupSource {
  constructor(
    private readonly active: ActiveConfig,
    private readonly options: RetentionOptions,
  ) {}

  read(): KnownGroups {
    return knownGroups(this.active, this.options.dataRetentionMs);
  }
}
