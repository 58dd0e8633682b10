import type { PersonTest } from '../../../storage/timeline/pages';
import type { TimelineEvent } from '../../../storage/timeline/timeline-event';
import { ReportTimeline } from '../report-timeline';

/** Builds the timeline of a report from events that are sorted oldest first. */
export function aReportTimeline(events: readonly TimelineEvent[], isPerson: PersonTest | null): ReportTimeline {
  const timeline = new ReportTimeline(isPerson);
  for (const event of events.toReversed()) timeline.add(event);
  return timeline;
}
