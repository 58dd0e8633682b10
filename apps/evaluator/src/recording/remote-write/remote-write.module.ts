import { Module } from '@nestjs/common';
import { ClusterModule } from '../../cluster/cluster.module';
import { BuiltInStoreMetrics } from './built-in-store.metrics';
import { RemoteWriteService } from './remote-write.service';

/** Sends recorded series to remote write targets. */
@Module({
  imports: [ClusterModule],
  providers: [BuiltInStoreMetrics, RemoteWriteService],
  exports: [RemoteWriteService],
})
export class RemoteWriteModule {}
