import { Injectable } from '@nestjs/common';
import { formatCount } from '@tocsin/common/format-count';
import { toConfigFile } from '@tocsin/config/error-location';
import { LastReload } from '@tocsin/config/last-reload.service';
import { ActiveConfig } from '../../config/active-config';
import { ConfigFileOptions } from '../../config/config-file-options';
import { AccessOptions } from '../../config/web-access.service';
import type { HealthFacts } from './health-report';

/** Lists the files that this notifier has loaded. */
@Injectable()
export class ConfigFilesService {
  constructor(
    private readonly options: ConfigFileOptions,
    private readonly accessOptions: AccessOptions,
    private readonly active: ActiveConfig,
    private readonly lastReload: LastReload,
  ) {}

  list(): HealthFacts['files'] {
    const { configFile, onCallFile, extensionsFile } = this.options;
    const { routes, receivers, people, schedules, templateFiles } = this.active.config;
    // The receivers include one for each person.
    const receiverCount = receivers.length - people.length;
    const summaries: (readonly [path: string | null | undefined, summary: string])[] = [
      [configFile, `${formatCount(routes.byId.size, 'route')}, ${formatCount(receiverCount, 'receiver')}`],
      [onCallFile, `${formatCount(people.length, 'person', 'people')}, ${formatCount(schedules.length, 'schedule')}`],
      [extensionsFile, "Tocsin's own settings"],
      [this.accessOptions.accessFile, 'Logins and roles'],
      ...templateFiles.map(({ path }) => [path, 'Templates'] as const),
    ];
    return summaries.flatMap(([path, summary]) => (path ? [toConfigFile(path, summary, this.lastReload.status)] : []));
  }
}
