import { Module } from '@nestjs/common';
import { DatasourceClient } from './datasource.client';
import { EvaluatorClient } from './evaluator.client';
import { EvaluatorController } from './evaluator.controller';

/** Requests rules and metrics from an evaluator. */
@Module({
  controllers: [EvaluatorController],
  providers: [EvaluatorClient, DatasourceClient],
  exports: [EvaluatorClient, DatasourceClient],
})
export class EvaluatorModule {}
