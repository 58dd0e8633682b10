import { Module } from '@nestjs/common';
import { EvaluatorModule } from '../../evaluator-api/evaluator.module';
import { DispatchModule } from '../dispatch.module';
import { LoadTrendService } from './load-trend.service';
import { PrepareTrendsService } from './prepare-trends.service';
import { TrendMetrics } from './trends.metrics';

/** Loads the last hour of new alerts in the background, and leaves it in `ReadyTrends` for their notifications. */
@Module({
  imports: [DispatchModule, EvaluatorModule],
  providers: [LoadTrendService, PrepareTrendsService, TrendMetrics],
})
export class TrendsModule {}
