import { randomUUID } from 'node:crypto';
import { Module, type OnModuleInit } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Clock } from '@tocsin/common/time/clock';
import { Platform } from '@tocsin/state/instance/platform';
import { AlertsModule } from '../../storage/alerts/alerts.module';
import { sharedTable } from '../../storage/shared-rows/shared-table.provider';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { LastMatches, LastMatchesService } from './last-matches.service';
import { DiskLastMatches, RedisLastMatches } from './last-matches.store';
import { LiveSilenceLookup } from './live-silence-lookup.service';
import { OldSilencesService } from './old-silences.service';
import { ResolvedSilencesService } from './resolved-silences.service';
import { SeriesService } from './recurring.service';
import { SilenceLookup } from './silence-lookup';
import { SilenceMatchesController } from './silence-matches.controller';
import { SilenceReportService } from './silence-report.service';
import { SILENCES, SilenceStore } from './silence-store';
import { SilencesController } from './silences.controller';
import { SilencesMetrics } from './silences.metrics';
import { SilenceIds, SilencesService } from './silences.service';

/** Other modules change silences through `SilencesService`, and ask `SilenceLookup` which silences match an alert. */
@Module({
  imports: [AlertsModule, TimelineModule],
  controllers: [SilencesController, SilenceMatchesController],
  providers: [
    sharedTable(SilenceStore, SILENCES),
    SilencesService,
    SilencesMetrics,
    SilenceReportService,
    ResolvedSilencesService,
    OldSilencesService,
    SeriesService,
    LastMatchesService,
    { provide: SilenceIds, useValue: { next: () => randomUUID() } satisfies SilenceIds },
    { provide: SilenceLookup, useClass: LiveSilenceLookup },
    factory({ provide: LastMatches, inject: [Platform], useFactory: openLastMatches }),
  ],
  exports: [SilenceStore, SilencesService, SilenceLookup, LastMatches, LastMatchesService],
})
export class SilencesModule implements OnModuleInit {
  constructor(
    private readonly store: SilenceStore,
    private readonly metrics: SilencesMetrics,
    private readonly clock: Clock,
  ) {}

  onModuleInit(): void {
    this.metrics.observe(this.store, this.clock);
  }
}

function openLastMatches({ backend }: Platform): LastMatches {
  if (backend.kind === 'embedded') return new DiskLastMatches(backend.store);
  return new RedisLastMatches(backend.redis.commands, backend.keys);
}
