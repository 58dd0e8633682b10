import type { NotificationHour } from '@tocsin/api/timeline';
import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { Fragment } from 'react';
import { Cell, HeadingRow, Item, LimitedRows, Row, Rows } from '../../components/card';
import { ChevronIcon } from '../../components/icons';
import type { Selection } from '../../components/list-controls';
import { Avatar, Person } from '../../components/person';
import { Mark, StatusText } from '../../components/tones';
import {
  buildHourBars,
  CHART_HEIGHT,
  CHART_HOURS,
  describeCounts,
  sumByHour,
} from '../../features/receivers/notification-history';
import { ContactStatuses, ReceiverIcon } from '../../features/receivers/receiver-parts';
import {
  describeKinds,
  findLatest,
  isFailing,
  isUnreachable,
  listStepTargets,
  type ReceiversByName,
  type ReceiverStatus,
} from '../../features/receivers/receiver-status';
import { IS_SHADOW } from '../../features/shadow/shadow';
import { Age, useClockFormat, useNow } from '../../time/times';
import type { ReceiverSection } from './receiver-sections';
import classes from './receivers.module.css';

interface Props {
  readonly sections: readonly ReceiverSection[];
  readonly receiversByName: ReceiversByName;
  readonly selection: Selection<ReceiverStatus>;
}

/** Lists the receivers, each with its destinations, a chart of its notifications, and its last delivery. */
export function ReceiverList({ sections, receiversByName, selection }: Props) {
  return (
    <Rows columns="minmax(0, 1.1fr) minmax(0, 1.3fr) minmax(0, 0.8fr) 6.5rem" label="Receivers">
      {sections.map(({ title, column, receivers }) => (
        <Fragment key={title}>
          <HeadingRow title={title}>
            <span>{column}</span>
            <span>Last 24 hours</span>
            <span>{IS_SHADOW ? 'Would have sent' : 'Last delivery'}</span>
          </HeadingRow>
          <LimitedRows entries={receivers} limit={25}>
            {(receiver) => (
              <Row key={receiver.name} isSelected={receiver === selection.selected}>
                <Item
                  lead={renderLead(receiver)}
                  title={receiver.name}
                  detail={receiver.isPerson ? '' : describeReceiver(receiver)}
                  onSelect={() => selection.select(receiver)}
                />
                <Recipients receiver={receiver} receiversByName={receiversByName} />
                <NotificationChart hours={listHours(receiver)} />
                <Cell>
                  <LastDelivery receiver={receiver} receiversByName={receiversByName} />
                </Cell>
              </Row>
            )}
          </LimitedRows>
        </Fragment>
      ))}
    </Rows>
  );
}

function renderLead(receiver: ReceiverStatus) {
  if (receiver.isPerson) return <Avatar name={receiver.name} isLarge />;
  return (
    <Mark tone="plain">
      <ReceiverIcon receiver={receiver} />
    </Mark>
  );
}

function describeReceiver(receiver: ReceiverStatus): string {
  const steps = receiver.escalation?.length ?? 0;
  const parts = [steps === 0 ? '' : formatCount(steps, 'step'), describeKinds(receiver)];
  return joinNonEmpty(parts, ', ') || 'Notifies no one';
}

interface ReceiverProps {
  readonly receiver: ReceiverStatus;
  readonly receiversByName: ReceiversByName;
}

/** Renders a person's contact methods, a receiver's destinations, or whom each escalation step would page now. */
function Recipients({ receiver, receiversByName }: ReceiverProps) {
  const { escalation, integrations, isPerson } = receiver;
  if (isPerson) {
    return (
      <div className={classes.contacts}>
        <ContactStatuses integrations={integrations} />
      </div>
    );
  }
  if (escalation === undefined) {
    return <Cell>{integrations.flatMap(({ destination }) => destination ?? []).join(', ')}</Cell>;
  }
  const renderTarget = (name: string | null, index: number) => {
    if (name === null) {
      return (
        <StatusText key={index} tone="warning">
          no one
        </StatusText>
      );
    }
    const target = receiversByName.get(name);
    return (
      <span key={index} className={target && isUnreachable(target) ? classes.unreachable : undefined}>
        {target?.isPerson ? <Person name={name} /> : name}
      </span>
    );
  };
  return (
    <Cell isBelow>
      <div className={classes.steps}>
        {escalation.map((step, index) => (
          <Fragment key={index}>
            {index > 0 && <ChevronIcon />}
            {listStepTargets(step).map(({ name }, at) => renderTarget(name, at))}
          </Fragment>
        ))}
      </div>
    </Cell>
  );
}

function listHours({ integrations, pages }: ReceiverStatus): NotificationHour[] {
  return sumByHour([...integrations.flatMap(({ history }) => history?.hours ?? []), ...(pages?.hours ?? [])]);
}

/** Renders a receiver's last delivery, unless its integrations or those of the people that it pages are failing. */
function LastDelivery({ receiver, receiversByName }: ReceiverProps) {
  const { integrations, pages, escalation = [] } = receiver;
  const names = new Set(escalation.flatMap(listStepTargets).flatMap(({ name }) => name ?? []));
  const contacts = [...names].flatMap((name) => receiversByName.get(name)?.integrations ?? []);
  const all = [...integrations, ...contacts];
  // One integration that works must not hide another one that fails.
  const failing = countIf(all, isFailing);
  if (failing > 0) {
    return <StatusText tone="critical">{all.length === 1 ? 'Failing' : `${failing} failing`}</StatusText>;
  }
  const last = findLatest([...integrations.map(({ lastAttempt }) => lastAttempt), pages?.last ?? null]);
  if (last === null) return <span className="dimmed">None in 24h</span>;
  if (last.outcome === 'failed') return <StatusText tone="critical">Failed</StatusText>;
  return (
    <StatusText tone="good">
      <Age at={last.at} />
    </StatusText>
  );
}

/** The width of one hour in the chart's coordinates, including the gap. */
const HOUR_WIDTH = 7;

/** Charts notifications per hour. */
function NotificationChart({ hours }: { hours: readonly NotificationHour[] }) {
  const formatTime = useClockFormat();
  const nowMs = useNow(60_000);
  return (
    <svg
      className={classes.chart}
      viewBox={`0 0 ${CHART_HOURS * HOUR_WIDTH} ${CHART_HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={describeCounts(hours)}
    >
      <line x2="100%" y1={CHART_HEIGHT - 1} y2={CHART_HEIGHT - 1} strokeDasharray={`${HOUR_WIDTH - 2} 2`} />
      {buildHourBars(hours, nowMs).map(({ index, atMs, text, parts }) => (
        <g key={index}>
          <title>{`${formatTime(atMs)}: ${text}`}</title>
          {parts.map(({ kind, y, height }) => (
            <rect key={kind} data-kind={kind} x={index * HOUR_WIDTH} y={y} width={HOUR_WIDTH - 2} height={height} />
          ))}
        </g>
      ))}
    </svg>
  );
}
