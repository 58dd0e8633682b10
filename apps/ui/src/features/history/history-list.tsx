import type { History, HistoryRow } from '@tocsin/api/timeline';
import { ascending } from '@tocsin/common/order';
import type { TextMap } from '@tocsin/go/maps';
import { pickLabels } from '@tocsin/labels/label-set';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import { useState } from 'react';
import { formatAlertAddress } from '../../browser/address';
import { AcknowledgeIcon } from '../../components/icons';
import { type RowText, RowTexts, toLatestAlert, withName } from '../../components/row-text';
import { EmptyState, NotLoaded } from '../../components/states';
import { commonLabels, getDisplaySeverity } from '../../live/alert-properties';
import { IS_SHADOW } from '../shadow/shadow';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime, TimeFromNow } from '../../time/times';
import { AlertChoices } from './alert-choices';
import classes from './history-list.module.css';
import { useHistory } from './use-history';

interface Props {
  /** Parameters of `GET /api/tocsin/v1/timeline/history`. */
  readonly query: TextMap;
  readonly matchers?: readonly Matcher[];
  /** Whether to omit alerts that are still firing. */
  readonly isOverOnly?: boolean;
  /** The fingerprint of the alert whose panel is open. */
  readonly openAlert?: string;
  /** Returns the link to an alert. By default, it opens on **Alerts**. */
  readonly getAddress?: (fingerprint: string) => string;
}

/** Lists when each alert fired, how it ended, and who was notified. */
export function HistoryList(props: Props) {
  const found = useHistory(props);
  if (found.data === undefined) return <NotLoaded query={found} />;
  const rows = found.data.rows.filter(({ endsAtMs }) => endsAtMs !== null || !props.isOverOnly);
  const more = found.data.total - found.data.rows.length;
  const start = describeStart(found.data);
  if (rows.length === 0) return <EmptyState title="No entries found">{start}</EmptyState>;
  const texts = describeRows(rows);
  return (
    <>
      <ol className={classes.rows}>
        {rows.map((row, at) => (
          <Row key={row.alerts[0]!.fingerprint} row={row} text={withName(texts[at]!)} {...props} />
        ))}
        {more > 0 && <li className={classes.note}>and {more} more. Filter to see them.</li>}
      </ol>
      {start && <p className={classes.note}>{start}</p>}
    </>
  );
}

/** Says where the rows begin, if that is later than requested. */
function describeStart({ shortenedToMs, historyBeginsAt }: History) {
  if (shortenedToMs !== undefined) {
    return (
      <>
        There are too many alerts to search before <ClockTime at={shortenedToMs} />. Filter by a label to see earlier
        ones.
      </>
    );
  }
  return (
    historyBeginsAt && (
      <>
        The history begins at <ClockTime at={historyBeginsAt} />.
      </>
    )
  );
}

function describeRows(rows: readonly HistoryRow[]): RowText[] {
  const all = rows.flatMap(({ alerts }) => alerts);
  // This list has no header with shared labels, so rows keep them. Only a `cluster` that all rows share is omitted.
  const texts = new RowTexts(all, pickLabels(commonLabels(all.map(({ labels }) => labels)), ['cluster']));
  return rows.map((row) =>
    row.total === 1 ? texts.describeAlert(toLatestAlert(row)) : texts.describeGroup({ ...row, labels: {} }),
  );
}

/** Renders a row that links to its alert or, if it stands for several alerts, expands to list them. */
function Row({ row, text, openAlert, getAddress = formatAlertAddress }: Props & { row: HistoryRow; text: RowText }) {
  const { alerts, total, summary, times, startsAtMs, endsAtMs, state, outcome, receivers } = row;
  const { fingerprint, labels } = alerts[0]!;
  const place = text.places.join(' · ');
  const affected = text.affected.join(' · ');
  const [isOpen, setOpen] = useState(false);
  const duration = endsAtMs === null ? <TimeFromNow at={startsAtMs} /> : formatShortDuration(endsAtMs - startsAtMs);
  // If people were paged, list only them and the receivers that had a problem, and omit the team's chat channels.
  const named = receivers.filter(({ pages, problem }) => pages > 0 || problem || receivers.every((one) => !one.pages));
  // List people in the order they were paged. Put "not notified" last, so it doesn't seem to apply to other names.
  named.reverse().sort(ascending(({ sent }) => sent === 0));
  const Head = total === 1 ? 'a' : 'button';
  const action = { onClick: () => setOpen(!isOpen), 'aria-expanded': isOpen };
  return (
    <li
      data-severity={getDisplaySeverity(labels)}
      data-state={state}
      data-past={endsAtMs !== null || undefined}
      aria-current={alerts.some((alert) => alert.fingerprint === openAlert) || undefined}
    >
      <Head className={classes.row} {...(total === 1 ? { href: getAddress(fingerprint) } : action)}>
        <ClockTime at={startsAtMs} />
        <span className={classes.name}>
          <b>{text.name}</b> {(place || affected) && <span>· {place || affected}</span>}
        </span>
        <span className={classes.what}>
          {place && affected} <span className="dimmed">{summary || text.summary}</span>
        </span>
        <span className={classes.result}>
          <span className={classes.outcome}>
            {state === 'acknowledged' && <AcknowledgeIcon />} {outcome}
          </span>{' '}
          <span className={classes.who}>{named.length === 0 ? 'no one notified' : named.map(receiverText)}</span>
        </span>
        <span className={classes.duration}>{times > 1 ? `${times} times` : duration}</span>
      </Head>
      {isOpen && <AlertChoices alerts={alerts} total={total} getAddress={(alert) => getAddress(alert.fingerprint)} />}
    </li>
  );
}

function receiverText({ name, sent, pages, problem }: HistoryRow['receivers'][number], index: number) {
  const Name = pages > 0 ? 'b' : 'span';
  return (
    <span key={name} title={problem?.message}>
      {index === 0 && IS_SHADOW && 'would have notified '}
      {index > 0 && (sent === 0 ? ' · ' : ', ')}
      {sent === 0 ? <b className="error">{name} not notified</b> : <Name>{name}</Name>}
      {(pages > 0 ? pages > 1 : sent > 5) && ` (${pages || sent}×)`}
      {sent > 0 && problem && <span className="error"> ({problem.kind})</span>}
    </span>
  );
}
