import { Module } from '@nestjs/common';
import { ConfigModule } from '../config/config.module';
import { DatasourceModule } from '../datasource/datasource.module';
import { ClusterMetrics } from './cluster.metrics';
import { PublishedHealth } from './replica-health';
import { ReplicaHealthService } from './replica-health.service';

/** Compares this evaluator's health with that of the others in its cluster. */
@Module({
  imports: [ConfigModule, DatasourceModule],
  providers: [ClusterMetrics, PublishedHealth, ReplicaHealthService],
  exports: [PublishedHealth, ReplicaHealthService],
})
export class ClusterModule {}
