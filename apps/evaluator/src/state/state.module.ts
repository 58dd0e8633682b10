import { Module, type OnModuleInit } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Log } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import { MetricsModule } from '../metrics/metrics.module';
import { GroupStatesService } from './group-states.service';
import { OutageMode } from './outage-mode';
import { RuleStateStore } from './rule-state.store';

/** Provides the state of each rule group and its alerts. */
@Module({
  imports: [MetricsModule],
  providers: [
    factory({
      provide: GroupStatesService,
      inject: [RuleStateStore, Log, UnreadableRows],
      useFactory: (store, log, unreadable) => new GroupStatesService(store, log, unreadable),
    }),
  ],
  exports: [GroupStatesService],
})
export class StateModule implements OnModuleInit {
  constructor(
    private readonly unreadable: UnreadableRows,
    private readonly outage: OutageMode,
    private readonly registry: MetricsRegistry,
    private readonly metrics: EvaluatorMetrics,
  ) {}

  onModuleInit(): void {
    this.registry.beforeScrape(() => {
      this.metrics.all.unreadableRows.set(this.unreadable.count);
      this.metrics.all.outageMode.set(Number(this.outage.isInOutageMode));
    });
  }
}
