import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Log } from '@tocsin/common/log/log';
import { HttpClientOptions } from '@tocsin/http/client/http-client';
import { RulesModule } from '../rules.module';
import { SavedRulesService } from '../saved-rules.service';
import { ClusterOptions, ClusterRules, openClusterRules } from './cluster-rules.service';

/** Provides the rules in `PrometheusRule` resources. */
@Module({
  imports: [RulesModule],
  providers: [
    factory({
      provide: ClusterRules,
      inject: [ClusterOptions, SavedRulesService, HttpClientOptions, Log],
      useFactory: (options, saved, http, log) => openClusterRules(options, saved.ofResources, http, log),
    }),
  ],
  exports: [ClusterRules],
})
export class KubernetesModule {}
