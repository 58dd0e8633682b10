import { Module } from '@nestjs/common';
import { ServerUrlsModule } from '../addresses/server-urls.module';
import { TraceCauses } from './trace-causes';
import { Tracing } from './tracer';
import { TracerLoader, TracingService } from './tracing.service';

/** Provides the tracer of the active configuration, and remembers which requests caused a flush. */
@Module({
  imports: [ServerUrlsModule],
  providers: [TracerLoader, TracingService, { provide: Tracing, useExisting: TracingService }, TraceCauses],
  exports: [TracingService, Tracing, TraceCauses],
})
export class TracingModule {}
