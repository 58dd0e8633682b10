import { useElementSize, useMergedRef } from '@mantine/hooks';
import { useVirtualizer } from '@tanstack/react-virtual';
import type { Alert, Group } from '@tocsin/api/live-events';
import { type KeyboardEvent, useEffect, useMemo, useRef } from 'react';
import { useSettings } from '../../browser/local-storage.client';
import { useKeys } from '../../browser/use-keys';
import { compareTexts } from '../../components/texts';
import { activeCount, byUrgency, labelOf, severityOf } from '../../live/alert-properties';
import classes from './alert-list.module.css';
import { ListRow, type RowActions, WIDE } from './alert-rows';
import type { Sorting } from './alerts-view';
import type { RowTexts } from './row-text';
import { groupIntoSections, listRows, type Row } from './sections';

export interface ListParts extends RowActions {
  readonly texts: RowTexts;
  /** Fingerprint of the alert in the panel. */
  readonly openAlert: string;
}

interface Props extends ListParts {
  readonly label: string;
  readonly rows: readonly Row[];
  /** Whether `j`, `k`, `Home` and `End` move in this list. */
  readonly hasShortcuts?: boolean;
}

/** Row heights, px. */
const heights = { normal: 48, dense: 28, narrow: 60 };

/** A scrolling list of headers and alerts that only renders the visible rows. */
export function AlertList({ label, rows, openAlert, hasShortcuts = true, ...parts }: Props) {
  const { density } = useSettings();
  const scroller = useRef<HTMLDivElement>(null);
  const size = useElementSize();
  const width = size.width || innerWidth;
  const layout = width < WIDE ? 'narrow' : density;
  const height = heights[layout];
  // The focused row. Not state, because a second key can follow before the next render.
  const focused = useRef<{ readonly key: string; readonly index: number }>({ key: '', index: -1 });
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => height,
    getItemKey: (index) => rows[index]?.key ?? index,
    overscan: 6,
  });
  useEffect(() => virtualizer.measure(), [virtualizer, rows, height]);

  const focusRow = (wanted: number): void => {
    const index = Math.max(0, Math.min(rows.length - 1, wanted));
    focused.current = { key: rows[index]?.key ?? '', index };
    virtualizer.scrollToIndex(index);
    requestAnimationFrame(() =>
      scroller.current?.querySelector<HTMLElement>(`[data-row="${index}"] [data-main]`)?.focus({ preventScroll: true }),
    );
  };
  const moveFocus = (step: 1 | -1): void => {
    const { key, index } = focused.current;
    // Live updates move rows. If the row has gone, the next one is in its place.
    const found = rows.findIndex((row) => row.key === key);
    focusRow(found >= 0 ? found + step : step > 0 ? index : index - 1);
  };
  useKeys(
    hasShortcuts
      ? {
          j: () => moveFocus(1),
          k: () => moveFocus(-1),
          Home: () => focusRow(0),
          End: () => focusRow(Infinity),
        }
      : {},
  );
  const handleArrowKeys = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
    event.preventDefault();
    moveFocus(event.key === 'ArrowDown' ? 1 : -1);
  };

  return (
    <div
      ref={useMergedRef(scroller, size.ref)}
      className={classes.scroller}
      data-layout={layout}
      role="region"
      aria-label={label}
      tabIndex={-1}
      onKeyDown={handleArrowKeys}
    >
      <div style={{ position: 'relative', height: virtualizer.getTotalSize() }}>
        {virtualizer.getVirtualItems().map(({ index, key, start }) => {
          const row = rows[index];
          if (row === undefined) return null;
          return (
            <div
              key={key}
              className="virtual-row"
              data-row={index}
              data-section={row.section.key}
              data-alert={row.alert?.fingerprint}
              style={{ height, transform: `translateY(${start}px)` }}
              onFocus={() => {
                focused.current = { key: row.key, index };
              }}
            >
              <ListRow row={row} width={width} isOpen={row.alert?.fingerprint === openAlert} {...parts} />
            </div>
          );
        })}
      </div>
    </div>
  );
}

/** The row that has the keyboard focus; null: none. */
export function focusedRow(): { readonly section: string; readonly alert: string | null } | null {
  const row = document.activeElement?.closest<HTMLElement>('[data-row]');
  return row ? { section: row.dataset['section'] ?? '', alert: row.dataset['alert'] ?? null } : null;
}

export function focusAlert(fingerprint: string): void {
  document.querySelector<HTMLElement>(`[data-alert="${CSS.escape(fingerprint)}"] [data-main]`)?.focus();
}

interface AlertColumnsProps extends ListParts {
  readonly label: string;
  readonly alerts: readonly Alert[];
  readonly groups: ReadonlyMap<string, Group>;
  readonly sorting: Sorting;
}

/** The last column has the alerts of all further values. */
const MAX_COLUMNS = 24;

/** A column of alerts for each value of a label. */
export function AlertColumns({ label, alerts, ...shared }: AlertColumnsProps) {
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

function AlertColumn({ title, label, alerts, groups, sorting, ...parts }: AlertColumnsProps & { title: string }) {
  const rows = useMemo(
    () => listRows(groupIntoSections(alerts, groups, { kind: 'labels', names: [label] }, sorting), sorting, null),
    [alerts, groups, sorting, label],
  );
  return (
    <section className={classes.column} aria-label={title}>
      <h2>
        {title} <span>{activeCount(alerts, groups)}</span>
      </h2>
      <AlertList label={title} rows={rows} hasShortcuts={false} {...parts} />
    </section>
  );
}

/** By severity or name, so that columns keep their place. If there are too many, those with the fewest active alerts share the last one. */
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
  const rank = (severity: string): number => (label === 'severity' ? byUrgency.indexOf(severityOf({ severity })) : 0);
  const byName = [...byValue].sort(([a], [b]) => rank(a) - rank(b) || compareTexts(a, b));
  if (byName.length <= MAX_COLUMNS) return byName;
  const largest = new Set(byName.toSorted(([a], [b]) => countOf(b) - countOf(a)).slice(0, MAX_COLUMNS - 1));
  const others = byName.filter((column) => !largest.has(column)).flatMap(([, members]) => members);
  return [...byName.filter((column) => largest.has(column)), ['Other', others]];
}
