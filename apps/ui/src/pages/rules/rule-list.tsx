import type { AlertingRule } from '@tocsin/api/rules';
import { appendTo, findMax } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { clamp } from '@tocsin/common/order';
import { isMinorSeverity, isUrgentSeverity } from '@tocsin/labels/severity';
import { Fragment, useState } from 'react';
import { Cell, HeadingRow, Item, LimitedRows, Row, Rows } from '../../components/card';
import { ChevronIcon, NoDataIcon } from '../../components/icons';
import type { Selection } from '../../components/list-controls';
import { compareTexts } from '../../components/texts';
import { Badge, StatusText } from '../../components/tones';
import type { Period } from '../../features/graph/chart-data';
import { getDisplaySeverity } from '../../live/alert-properties';
import { formatShortDuration } from '../../time/format-time';
import { Age, useNow } from '../../time/times';
import { HISTORY_MS } from './firing-history';
import {
  describeNoData,
  describeThreshold,
  type FiringHistory,
  formatWorstValue,
  listFiringPeriods,
} from './rule-summary';
import { formatSeconds, type RuleEntry, type Sorting, sortings } from './rules';
import classes from './rules.module.css';

/** With more inactive rules than this, they fold into their groups. */
const MAX_UNFOLDED = 10;

interface ListContext {
  /** Null if it isn't available. */
  readonly history: FiringHistory | null;
  readonly selection: Selection<RuleEntry>;
  readonly sorting: Sorting;
}

interface ListProps extends ListContext {
  readonly entries: readonly RuleEntry[];
}

/** Lists rules under a heading for each state or, in any other order, under a single one. */
export function RuleList({ entries, ...context }: ListProps) {
  const { history, sorting } = context;
  const withStatus = (...statuses: string[]) => entries.filter(({ status }) => statuses.includes(status));
  const byState = [
    { title: 'Firing', entries: withStatus('firing') },
    { title: 'Pending', entries: withStatus('pending') },
    { title: 'Inactive', entries: withStatus('ok', 'unknown'), isFoldable: true },
  ];
  const sections = sorting === 'urgent' ? byState : [{ title: sortings[sorting], entries, isFoldable: false }];
  const columns = history === null ? 'minmax(0, 1fr) 0 5rem 7rem' : 'minmax(0, 1.3fr) minmax(0, 1fr) 5rem 7rem';
  return (
    <Rows columns={columns} label="Rules">
      {sections
        .filter((section) => section.entries.length > 0)
        .map(({ title, entries: own, isFoldable }, index) => (
          <Fragment key={title}>
            <HeadingRow title={title} count={own.length}>
              {index === 0 && (
                <>
                  <div className="axis">
                    {history && ['24h ago', '12h', 'now'].map((text) => <span key={text}>{text}</span>)}
                  </div>
                  <span className={classes.value}>{sorting === 'slowest' ? 'Duration' : 'Value'}</span>
                  <span>Alerts</span>
                </>
              )}
            </HeadingRow>
            {isFoldable && own.length > MAX_UNFOLDED ? (
              <Groups entries={own} {...context} />
            ) : (
              <RuleRows entries={own} {...context} />
            )}
          </Fragment>
        ))}
    </Rows>
  );
}

function RuleRows({ entries, ...context }: ListProps) {
  return (
    <LimitedRows entries={entries} limit={20}>
      {(entry) => <RuleRow key={entry.key} entry={entry} {...context} />}
    </LimitedRows>
  );
}

/** Renders a row for each rule group, which expands to its rules. */
function Groups({ entries, ...context }: ListProps) {
  const entriesByGroupId = new Map<string, RuleEntry[]>();
  for (const entry of entries) appendTo(entriesByGroupId, entry.group.id, entry);
  // The order of `entries` changes as rules are first evaluated, which must not move the groups.
  const groups = [...entriesByGroupId].sort(([, [a]], [, [b]]) =>
    compareTexts(a?.group.name ?? '', b?.group.name ?? ''),
  );
  return (
    <LimitedRows entries={groups} limit={30}>
      {([id, own]) => <Group key={id} entries={own} isOnly={entriesByGroupId.size === 1} {...context} />}
    </LimitedRows>
  );
}

function Group({ entries, isOnly, ...context }: ListProps & { isOnly: boolean }) {
  const { history } = context;
  const [isOpen, setOpen] = useState(isOnly);
  const periods = history === null ? [] : entries.flatMap(({ rule }) => listFiringPeriods(history, rule));
  return (
    <>
      <Row>
        <Item
          lead={<ChevronIcon />}
          title={entries[0]?.group.name}
          note={formatCount(entries.length, 'rule')}
          isExpanded={isOpen}
          onSelect={() => setOpen(!isOpen)}
        />
        {history === null ? <span /> : <FiringBar periods={periods} sinceMs={null} />}
        <span />
        <Cell>{history !== null && <LastFired periods={periods} />}</Cell>
      </Row>
      {isOpen && <RuleRows entries={entries} {...context} />}
    </>
  );
}

function RuleRow({ entry, history, selection, sorting }: ListContext & { entry: RuleEntry }) {
  const { rule, group, status } = entry;
  const isActive = status === 'firing' || status === 'pending';
  const periods = history === null ? null : listFiringPeriods(history, rule);
  const severity = getDisplaySeverity(rule.labels);
  const bar = periods !== null && rule.type === 'alerting' && (
    <FiringBar periods={periods} sinceMs={getFiringSinceMs(rule)} severity={severity} />
  );
  return (
    <Row isSelected={entry.key === selection.selected?.key} severity={status === 'firing' ? severity : undefined}>
      <Item
        title={rule.name}
        note={group.name}
        detail={describeThreshold(rule) ?? <code className={classes.expression}>{rule.query}</code>}
        onSelect={() => selection.select(entry)}
      />
      <Cell isBelow={isActive && bar !== false}>{bar}</Cell>
      <div className={classes.value}>
        {sorting === 'slowest' ? formatSeconds(rule.evaluationTime) : rule.type === 'alerting' && <Value rule={rule} />}
      </div>
      <Cell>
        <RuleState entry={entry} periods={periods} />
      </Cell>
    </Row>
  );
}

function Value({ rule }: { rule: AlertingRule }) {
  if (rule.noData === undefined) return <b>{formatWorstValue(rule)}</b>;
  return (
    <span title={describeNoData(rule)}>
      <StatusText tone="warning" icon={<NoDataIcon />}>
        no data
      </StatusText>
    </span>
  );
}

interface RuleStateProps {
  readonly entry: RuleEntry;
  /** When the rule was firing. Null if that is unknown. */
  readonly periods: readonly Period[] | null;
}

/** Renders a rule's state in a few words. */
export function RuleState({ entry: { rule, status }, periods }: RuleStateProps) {
  const nowMs = useNow(10_000);
  if (status === 'failing') return <StatusText tone="critical">Failing</StatusText>;
  if (status === 'unknown') return <span className="dimmed">Not evaluated yet</span>;
  if (rule.type === 'recording') return <span className="dimmed">Recording</span>;
  if (status === 'firing') {
    const severity = getDisplaySeverity(rule.labels);
    // The label may be missing or a template, and the badge must not call such a rule's alerts warnings.
    const value = rule.labels['severity'];
    const isNamed = severity !== 'none' && (isUrgentSeverity(value) || isMinorSeverity(value));
    return (
      <Badge tone={severity === 'none' ? 'plain' : severity}>
        {rule.active?.firing.toLocaleString('en')} {isNamed ? severity : 'firing'}
      </Badge>
    );
  }
  if (status === 'ok') {
    return periods === null ? <span className="dimmed">Inactive</span> : <LastFired periods={periods} />;
  }
  const waitMs = rule.active === undefined ? 0 : Date.parse(rule.active.since) + rule.duration * 1_000 - nowMs;
  return <span className="dimmed">{waitMs > 0 ? `Fires in ${formatShortDuration(waitMs)}` : 'Pending'}</span>;
}

function LastFired({ periods }: { periods: readonly Period[] }) {
  if (periods.length === 0) return <span className="dimmed">Quiet</span>;
  const lastEndMs = findMax(periods, ({ endMs }) => endMs);
  return (
    <span className="dimmed">
      Fired <Age at={lastEndMs} />
    </span>
  );
}

interface FiringBarProps {
  readonly periods: readonly Period[];
  /** Since when the rule has been firing, in epoch ms, or null if it isn't. Earlier periods are pale. */
  readonly sinceMs: number | null;
  readonly severity?: string;
}

function getFiringSinceMs({ state, active, duration }: AlertingRule): number | null {
  return state === 'firing' && active !== undefined ? Date.parse(active.since) + duration * 1_000 : null;
}

/** Draws the periods of the last 24 hours in which a rule was firing. */
function FiringBar({ periods, sinceMs, severity }: FiringBarProps) {
  const nowMs = useNow(60_000);
  const toPercent = (ms: number): number => clamp((100 * (nowMs - ms)) / HISTORY_MS, 0, 100);
  const toStyle = ({ startMs, endMs }: Period) => ({
    right: `${toPercent(endMs)}%`,
    width: `${toPercent(startMs) - toPercent(endMs)}%`,
  });
  return (
    <div className={classes.firing} data-severity={severity} aria-hidden>
      {periods.map((period, index) => (
        <i key={index} data-current={false} style={toStyle(period)} />
      ))}
      {sinceMs !== null && <i style={toStyle({ startMs: sinceMs, endMs: nowMs })} />}
    </div>
  );
}
