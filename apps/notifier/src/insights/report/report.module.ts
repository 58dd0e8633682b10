import { Module } from '@nestjs/common';
import { EvaluatorModule } from '../../evaluator-api/evaluator.module';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { ReportController } from './report.controller';
import { ReportService } from './report.service';

/** Reports who was paged how often, and by which alerts. */
@Module({
  imports: [EvaluatorModule, TimelineModule],
  controllers: [ReportController],
  providers: [ReportService],
})
export class ReportModule {}
