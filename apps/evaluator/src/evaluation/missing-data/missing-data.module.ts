import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { displayUrl } from '@tocsin/http/client/http-result';
import { Platform } from '@tocsin/state/instance/platform';
import { createDiskMap, createRedisMap } from '@tocsin/state/values/stored-map.store';
import { DatasourceModule } from '../../datasource/datasource.module';
import { DatasourceService } from '../../datasource/datasource.service';
import { ScrapePoolsClient } from '../../datasource/scrape-pools.client';
import { WebModule } from '../../web/web.module';
import { MissingAlertDecider, MissingAlertService } from './missing-alert.service';
import { NO_REMOVED_JOBS, RemovedJobs } from './removed-jobs';
import { ScrapePoolsService } from './scrape-pools.service';

/**
 * Decides whether alerts that lost their data have resolved. Every evaluator polls the scrape pools of a remote
 * datasource for this, because any evaluator may have to evaluate any rule group.
 */
@Module({
  imports: [DatasourceModule, WebModule],
  providers: [
    { provide: MissingAlertDecider, useClass: MissingAlertService },
    factory({ provide: RemovedJobs, inject: [DatasourceService, Platform], useFactory: chooseRemovedJobs }),
  ],
  exports: [MissingAlertDecider, RemovedJobs],
})
export class MissingDataModule {}

function chooseRemovedJobs({ connection }: DatasourceService, { backend, log }: Platform): RemovedJobs {
  if (connection?.kind !== 'remote') return NO_REMOVED_JOBS;
  const { servers } = connection;
  const store =
    backend.kind === 'embedded'
      ? createDiskMap(backend.store, backend.store.textTable('scrape-pools'))
      : createRedisMap(backend.redis.commands, backend.keys.scrapePools());
  const urls = servers.options.urls.map(displayUrl);
  const datasourceKey = urls.sort().join(' ');
  const api = new ScrapePoolsClient(servers);
  return new ScrapePoolsService(api, store, datasourceKey, backend.clock, log);
}
