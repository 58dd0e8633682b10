import { type DynamicModule, Module } from '@nestjs/common';
import { EventsController } from '../api/live/events.controller';
import { LiveFeedService } from '../api/live/live-feed.service';
import { LINKS_PARTS, LinksController, type LinksParts } from '../api/on-call/links.controller';
import { CLUSTER_PARTS, ClusterController, type ClusterParts } from '../api/tocsin/cluster.controller';
import { ConfigController } from '../api/tocsin/config.controller';
import { EvaluatorClient } from '../api/tocsin/evaluator.client';
import { EvaluatorController } from '../api/tocsin/evaluator.controller';
import { ExplainController } from '../api/tocsin/explain/explain.controller';
import { PreviewClient } from '../api/tocsin/explain/preview.client';
import { RenderTemplateController } from '../api/tocsin/explain/render-template.controller';
import { SIMULATE_PARTS, SimulateController, type SimulateParts } from '../api/tocsin/explain/simulate.controller';
import { FailedNotificationsController } from '../api/tocsin/failed-notifications.controller';
import { GROUP_ACKNOWLEDGEMENTS, GroupsController } from '../api/tocsin/groups.controller';
import { ReceiversController } from '../api/tocsin/receivers/receivers.controller';
import { RoutesController } from '../api/tocsin/routes.controller';
import { SchedulesController } from '../api/tocsin/schedules.controller';
import { SilenceMatchesController } from '../api/tocsin/silence-matches.controller';
import { TimelineController } from '../api/tocsin/timeline.controller';
import { API_PARTS, type ApiParts } from '../api/v2/api-parts';
import { DatasourceClient } from '../explain/datasource.client';
import { ExplainService } from '../explain/explain.service';
import { RenderTemplateService } from '../explain/templates/render-template.service';
import { TestNotificationsService } from '../explain/test-notifications/test-notifications.service';
import { FailedNotificationsService } from '../pipeline/delivery/failed-notifications.service';
import { ReceiverHealthService } from '../pipeline/delivery/receiver-health.service';
import { LastMatchesService } from '../silences/last-matches.service';
import { TimelineQueriesService } from '../timeline/timeline-queries.service';
import type { Acknowledgements } from './create-acknowledgements';

/** The services behind Tocsin's own API. */
export interface TocsinServices {
  readonly preview: PreviewClient;
  readonly explain: ExplainService;
  readonly failedNotifications: FailedNotificationsService;
  readonly timeline: TimelineQueriesService;
  readonly testNotifications: TestNotificationsService;
  readonly templates: RenderTemplateService;
  readonly live: LiveFeedService;
  readonly lastMatches: LastMatchesService;
  readonly receivers: ReceiverHealthService;
  readonly rules: EvaluatorClient;
  readonly datasource: DatasourceClient;
  readonly acknowledgements: Acknowledgements;
  readonly links: LinksParts;
}

/** Tocsin's own API, `/api/tocsin/v1`. */
@Module({})
export class TocsinApiModule {
  static of(parts: ApiParts, services: TocsinServices): DynamicModule {
    return {
      module: TocsinApiModule,
      controllers: [
        ClusterController,
        ConfigController,
        FailedNotificationsController,
        EventsController,
        ExplainController,
        GroupsController,
        LinksController,
        ReceiversController,
        RenderTemplateController,
        RoutesController,
        SchedulesController,
        EvaluatorController,
        SilenceMatchesController,
        SimulateController,
        TimelineController,
      ],
      providers: [
        { provide: API_PARTS, useValue: parts },
        { provide: CLUSTER_PARTS, useValue: parts satisfies ClusterParts },
        { provide: SIMULATE_PARTS, useValue: parts satisfies SimulateParts },
        { provide: PreviewClient, useValue: services.preview },
        { provide: ExplainService, useValue: services.explain },
        { provide: FailedNotificationsService, useValue: services.failedNotifications },
        { provide: TimelineQueriesService, useValue: services.timeline },
        { provide: TestNotificationsService, useValue: services.testNotifications },
        { provide: RenderTemplateService, useValue: services.templates },
        { provide: LiveFeedService, useValue: services.live },
        { provide: LastMatchesService, useValue: services.lastMatches },
        { provide: ReceiverHealthService, useValue: services.receivers },
        { provide: GROUP_ACKNOWLEDGEMENTS, useValue: services.acknowledgements },
        { provide: LINKS_PARTS, useValue: services.links },
        { provide: EvaluatorClient, useValue: services.rules },
        { provide: DatasourceClient, useValue: services.datasource },
      ],
    };
  }
}
