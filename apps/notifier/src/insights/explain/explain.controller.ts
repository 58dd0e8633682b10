import { Body, Controller, Post } from '@nestjs/common';
import type * as api from '@tocsin/api/explanation';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { BodyPipe, type Parsed } from '@tocsin/http/requests/request.pipe';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { EndedSignal } from '@tocsin/http/server/ended-signal.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { NO_DATA } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { labelValue } from '@tocsin/labels/label-set';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import * as z from 'zod';
import { ENDED_HINTS } from '../../ingest/ended-on-arrival.service';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { resolvedText, whyResolved } from '../../storage/alerts/why-resolved';
import type { Silence } from '../../suppression/silences/silence';
import { describeFiringState } from './alert-sentences';
import type { Delivery } from './delivery-explanation';
import { ExplainService } from './explain.service';
import type { Explanation } from './explanation';
import { listDeliveries } from './list-deliveries';
import { labelSet, timestamp } from './request-fields.schema';
import { type Sentence, formatSentence } from './sentence';
import { summarize } from './summarize';
import type { GroupTrace, IntegrationTrace } from './trace-group';

const explainRequest = z.strictObject({
  labels: labelSet,
  at: timestamp.nullable().default(null).describe('The time to explain, RFC 3339, at most a year ahead. Default: now.'),
  exact: z.boolean().default(false).describe('The alert has no further labels. Default: false.'),
});

/** `POST /api/tocsin/v1/explain`: why an alert is or is not notified. */
@Controller('api/tocsin/v1/explain')
export class ExplainController {
  constructor(private readonly service: ExplainService) {}

  @Post()
  @Requires('viewer')
  @RouteFlags({ isReadOnly: true, rejectsOtherOrigins: true, needsState: true })
  @Operation({
    id: 'explain',
    summary: 'Explains why an alert did or did not cause a notification',
    response: 'Explanation',
  })
  async post(
    @Body(new BodyPipe(explainRequest)) { labels, at, exact }: Parsed<typeof explainRequest>,
    @EndedSignal() signal: AbortSignal,
  ): Promise<api.Explanation> {
    return explanationJson(await this.service.explain(labels, at, exact, signal));
  }
}

/** The response lists at most this many matching alerts. */
const MAX_MATCHING = 100;
/** The list of matching alerts ends once its JSON has this length, because each alert can have 1 MiB of labels. */
const MAX_MATCHING_LENGTH = 1024 * 1024;

/** Returns the matching alerts that fit in the response. It keeps at least two, so that there is a choice. */
function limitMatching(matching: Explanation['matching']): Explanation['matching'] {
  let length = 0;
  return matching.slice(0, MAX_MATCHING).filter(({ labels }, index) => {
    if (index >= 2 && length >= MAX_MATCHING_LENGTH) return false;
    length += JSON.stringify(labels).length;
    return true;
  });
}

function explanationJson(explanation: Explanation): api.Explanation {
  const { nowMs, fingerprint, labels, alert, isFiring, ended, inhibition } = explanation;
  const deliveries = listDeliveries(explanation);
  const { lead, notes } = summarize(explanation, deliveries);
  return {
    at: formatRfc3339Millis(nowMs),
    fingerprint,
    labels,
    summary: statementJson(lead, nowMs),
    notes: notes.map((note) => statementJson(note, nowMs)),
    firing: statementJson(describeFiringState(explanation), nowMs),
    matching: limitMatching(explanation.matching),
    answers: deliveries.map((delivery) => toIntegrationSummary(delivery, nowMs)),
    alert: alert && {
      status: isFiring ? 'firing' : 'resolved',
      startsAt: formatRfc3339Millis(alert.startsAtMs),
      endsAt: formatRfc3339Millis(alert.endsAtMs),
      ...reasonJson(alert, nowMs),
      ...(ended && {
        endedOnArrival: { at: formatRfc3339Millis(ended.receivedAtMs), hint: ENDED_HINTS[ended.because] },
      }),
    },
    route: explanation.route,
    inhibitedBy: inhibition,
    silencedBy: explanation.silences.map(silenceJson),
    groups: explanation.groups.map(groupJson),
  };
}

function toIntegrationSummary(delivery: Delivery, nowMs: number): api.IntegrationSummary {
  const { receiver, integration, groupId, state, sentence } = delivery;
  return { receiver, integration, group: groupId, state, ...statementJson(sentence, nowMs) };
}

function statementJson(sentence: Sentence, nowMs: number): api.ExplanationSentence {
  const errors = new Set<string>();
  const parts = sentence.flatMap((part): api.SentencePart[] => {
    if (typeof part === 'string' || 'text' in part) return [part];
    if ('atMs' in part) return [{ time: formatRfc3339Millis(part.atMs) }];
    errors.add(part.error);
    return [];
  });
  return { sentence: formatSentence(sentence, nowMs), parts, ...(errors.size > 0 && { errors: [...errors] }) };
}

function reasonJson(alert: StoredAlert, nowMs: number): Pick<api.ExplainedAlert, 'noData' | 'resolved'> {
  const why = whyResolved(alert, nowMs);
  const noData = labelValue(alert.annotations, NO_DATA);
  if (why === null) return noData === undefined ? {} : { noData };
  const { because, continuedBy } = why;
  const successor = continuedBy && { continuedBy: fingerprint(continuedBy) };
  return { resolved: { because, text: resolvedText(alert, nowMs) ?? '', ...successor } };
}

function silenceJson({ id, matcherSets, createdBy, comment, startsAtMs, endsAtMs }: Silence): api.ExplainedSilence {
  return {
    id,
    matchers: matcherSets.map(formatMatchers),
    createdBy,
    comment,
    startsAt: formatRfc3339Millis(startsAtMs),
    endsAt: formatRfc3339Millis(endsAtMs),
  };
}

function groupJson(trace: GroupTrace): api.ExplainedGroup {
  const { group, members, timeMute, nextFlushMs, exists, integrations } = trace;
  const pages = trace.pages.map(({ name, atMs, ...others }) => ({ name, at: formatRfc3339Millis(atMs), ...others }));
  const reminderMs = trace.paging?.reminderMs ?? null;
  return {
    id: group.id,
    key: group.key,
    labels: group.labels,
    receiver: group.route.receiver,
    alerts: members,
    exists,
    nextFlush: formatRfc3339Millis(nextFlushMs),
    mutedByTime: timeMute && {
      kind: timeMute.kind,
      intervals: timeMute.names,
      timeZones: timeMute.timeZones,
      until: timeMute.endMs === null ? null : formatRfc3339Millis(timeMute.endMs),
    },
    integrations: integrations.map(integrationJson),
    ...((trace.paging?.acknowledgement ?? trace.acknowledgement) && { isAcknowledged: true }),
    ...(pages.length > 0 && { pages }),
    ...(reminderMs !== null && { nextReminder: formatRfc3339Millis(reminderMs) }),
  };
}

/** Converts an integration's trace to its API form. */
function integrationJson({
  key,
  verdict,
  record,
  nextRepeatMs,
  nextAttemptMs,
}: IntegrationTrace): api.ExplainedIntegration {
  const { lastNotified, pending, lastFailed } = record;
  return {
    integration: key,
    verdict,
    lastNotified: lastNotified && {
      at: formatRfc3339Millis(lastNotified.atMs),
      firing: lastNotified.firing,
      resolved: lastNotified.resolved,
    },
    pending: pending && {
      reason: pending.reason,
      since: formatRfc3339Millis(pending.decidedAtMs),
      until: formatRfc3339Millis(pending.deadlineMs),
      attempts: pending.attempts,
      error: pending.lastError,
      nextAttempt: nextAttemptMs === null ? null : formatRfc3339Millis(nextAttemptMs),
    },
    lastFailed: lastFailed && {
      reason: lastFailed.reason,
      at: formatRfc3339Millis(lastFailed.atMs),
      error: lastFailed.error,
    },
    nextRepeat: nextRepeatMs === null ? null : formatRfc3339Millis(nextRepeatMs),
  };
}
