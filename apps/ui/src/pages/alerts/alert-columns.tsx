import type { Alert, Group } from '@tocsin/api/live-events';
import { useMemo } from 'react';
import { compareTexts } from '../../components/compare-texts';
import { activeCount, labelOf } from '../../live/alert-properties';
import classes from './alert-list.module.css';
import { AlertList } from './alert-list';
import type { Sorting } from './alerts-view';
import { listRows } from './list-rows';
import { groupIntoSections } from './sections';

interface Props {
  readonly label: string;
  readonly alerts: readonly Alert[];
  readonly groups: ReadonlyMap<string, Group>;
  readonly sorting: Sorting;
  readonly onOpen: (alert: Alert) => void;
  /** Fingerprint of the alert in the panel. */
  readonly openAlert: string;
}

/** The last column has the alerts of all further values. */
const MAX_COLUMNS = 24;

/** A column of alerts for each value of a label. */
export function AlertColumns({ label, alerts, ...shared }: Props) {
  const { groups } = shared;
  const columns = useMemo(() => columnsOf(label, alerts, groups), [label, alerts, groups]);
  return (
    <div className={classes.columns}>
      {columns.map(([value, members]) => (
        <AlertColumn key={value} title={value} label={label} alerts={members} {...shared} />
      ))}
    </div>
  );
}

function AlertColumn({ title, label, alerts, groups, sorting, onOpen, openAlert }: Props & { title: string }) {
  const rows = useMemo(() => {
    const sections = groupIntoSections(alerts, groups, { kind: 'labels', names: [label] }, sorting);
    return listRows(sections, sorting, true);
  }, [alerts, groups, sorting, label]);
  return (
    <section className={classes.column} aria-label={title}>
      <h2>
        {title} <span>{activeCount(alerts, groups)}</span>
      </h2>
      <AlertList
        label={title}
        rows={rows}
        onOpen={onOpen}
        openAlert={openAlert}
        onToggle={() => undefined}
        hasShortcuts={false}
      />
    </section>
  );
}

/** By name, so that columns keep their place. If there are too many, those with the fewest active alerts share the last one. */
function columnsOf(
  label: string,
  alerts: readonly Alert[],
  groups: ReadonlyMap<string, Group>,
): (readonly [string, readonly Alert[]])[] {
  const byValue = new Map<string, Alert[]>();
  for (const alert of alerts) {
    const value = labelOf(alert.labels, label) || '(empty)';
    const column = byValue.get(value);
    if (column === undefined) byValue.set(value, [alert]);
    else column.push(alert);
  }
  const active = new Map([...byValue].map(([value, members]) => [value, activeCount(members, groups)]));
  const countOf = (value: string): number => active.get(value) ?? 0;
  const byName = [...byValue].sort(([a], [b]) => compareTexts(a, b));
  if (byName.length <= MAX_COLUMNS) return byName;
  const largest = new Set(byName.toSorted(([a], [b]) => countOf(b) - countOf(a)).slice(0, MAX_COLUMNS - 1));
  const others = byName.filter((column) => !largest.has(column)).flatMap(([, members]) => members);
  return [...byName.filter((column) => largest.has(column)), ['Other', others]];
}
