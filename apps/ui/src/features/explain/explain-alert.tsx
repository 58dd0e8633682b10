import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { ExplainedGroup, Explanation, ExplanationSentence } from '@tocsin/api/explanation';
import type { Alert } from '@tocsin/api/live-events';
import { toIntegrationName } from '@tocsin/api/timeline';
import { formatCount } from '@tocsin/common/format-count';
import { hasEntries } from '@tocsin/common/records';
import type { Labels } from '@tocsin/labels/label-set';
import { useEffect } from 'react';
import { request } from '../../api/request';
import { formatAlertAddress, formatAddress } from '../../browser/address';
import { useAddress } from '../../browser/use-address';
import { LabelList } from '../filter/label-list';
import { LinkedText } from '../../components/links';
import { formatFilterAddress } from '../filter/filter-params';
import { toIsoTime } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import classes from './explain-alert.module.css';

const REFRESH_MS = 5_000;

interface ExplanationOptions {
  /** The time at which to evaluate silences and time intervals, in epoch ms. Null means now. */
  readonly atMs?: number | null;
  /** If false, the labels also match alerts that have additional labels. Defaults to true. */
  readonly isExact?: boolean;
}

/**
 * Polls the notifier's explanation of why an alert with these labels did or didn't cause notifications. The query is
 * disabled if `labels` is empty.
 */
export function useExplanation(labels: Labels, { atMs = null, isExact = true }: ExplanationOptions = {}) {
  return useQuery({
    enabled: hasEntries(labels),
    queryKey: ['explain', labels, atMs, isExact],
    queryFn: ({ signal }) => {
      const body = { labels, exact: isExact, ...(atMs !== null && { at: toIsoTime(atMs) }) };
      return request<Explanation>('tocsin/v1/explain', { method: 'POST', body, signal });
    },
    refetchInterval: REFRESH_MS,
  });
}

/** Reloads the explanation whenever the alert changes, so that it never contradicts the live state. */
export function useCurrentExplanation(alert: Alert | undefined): void {
  const queries = useQueryClient();
  useEffect(() => {
    if (alert !== undefined) void queries.invalidateQueries({ queryKey: ['explain', alert.labels] });
  }, [queries, alert]);
}

interface DeliveryExplanationsProps {
  readonly explanation: Explanation;
  /** The level of the receivers' headings. Defaults to 4. */
  readonly headingLevel?: number;
}

/** Explains whether the alert is firing, and why each integration was or wasn't notified. */
export function DeliveryExplanations({ explanation, headingLevel = 4 }: DeliveryExplanationsProps) {
  const isElsewhere = useAddress().path[0] !== 'explain';
  return (
    <div className={classes.explanation}>
      <p>
        <Sentence {...explanation.summary} />
      </p>
      {listGroups(explanation).map((group) => (
        <Receiver key={group.id} explanation={explanation} group={group} headingLevel={headingLevel} />
      ))}
      {explanation.notes.map((note) => (
        <p key={note.sentence} className="dimmed">
          <Sentence {...note} />
        </p>
      ))}
      <Silences silences={explanation.silencedBy} />
      {isElsewhere && <a href={formatFilterAddress('explain', explanation.labels)}>Try other labels in Explain</a>}
    </div>
  );
}

type ShownGroup = Pick<ExplainedGroup, 'id' | 'receiver' | 'labels' | 'alerts'>;

/** Lists the groups that have answers. For a past time, these may belong to routes that no longer exist. */
function listGroups({ groups, answers }: Explanation): ShownGroup[] {
  const receiverByGroup = new Map(answers.map(({ group, receiver }) => [group, receiver]));
  return Array.from(
    receiverByGroup,
    ([id, receiver]) => groups.find((group) => group.id === id) ?? { id, receiver, labels: {}, alerts: 0 },
  );
}

function Receiver({ explanation, group, headingLevel }: DeliveryExplanationsProps & { group: ShownGroup }) {
  const { id, receiver, labels, alerts } = group;
  const others = explanation.alert === null ? alerts : alerts - 1;
  const answers = explanation.answers.filter((answer) => answer.group === id);
  return (
    <section className={classes.receiver}>
      <h4 aria-level={headingLevel}>
        {receiver}
        <span className={classes.group}>
          <LabelList labels={labels} />
          {others > 0 && <span>{`and ${formatCount(others, 'more alert')} in the group`}</span>}
        </span>
      </h4>
      <ul className={classes.answers}>
        {answers.map(({ integration, state, ...statement }) => (
          <li key={integration} data-state={state}>
            <span className="dimmed">{integration && formatIntegrationName(receiver, integration)}</span>
            <span>
              <Sentence {...statement} />
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Returns `webhook` for an integration of the group's receiver, or `alice webhook` for that of a paged person. */
function formatIntegrationName(groupReceiver: string, integration: string): string {
  const { receiver, name } = toIntegrationName(integration);
  return receiver === groupReceiver ? name : `${receiver} ${name}`;
}

/** Lists the matching silences if there are several. The explanation itself names only the one that expires last. */
function Silences({ silences }: { silences: Explanation['silencedBy'] }) {
  if (silences.length < 2) return null;
  return (
    <section className={classes.receiver}>
      <h4>All matching silences</h4>
      <ul className={classes.answers}>
        {silences.map(({ id, createdBy, comment, endsAt }) => (
          <li key={id} data-state="suppressed">
            <span className="dimmed">{createdBy || '(no author)'}</span>
            <span>
              <a href={formatAddress(['silences', id])}>until</a> <ClockTime at={endsAt} />:{' '}
              <LinkedText>{comment}</LinkedText>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Renders a sentence from the notifier with local times and links to silences and alerts, then any raw errors. */
function Sentence({ parts, errors = [] }: ExplanationSentence) {
  const sentence = parts.map((part, index) => {
    if (typeof part === 'string') return <LinkedText key={index}>{part}</LinkedText>;
    if ('time' in part) return <ClockTime key={index} at={part.time} seconds />;
    const address = 'silence' in part ? formatAddress(['silences', part.silence]) : formatAlertAddress(part.alert);
    return (
      <a key={index} href={address}>
        {part.text}
      </a>
    );
  });
  return [...sentence, ...errors.map((error) => <samp key={error}>{error}</samp>)];
}
