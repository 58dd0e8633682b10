import { useElementSize, useMergedRef } from '@mantine/hooks';
import { useVirtualizer } from '@tanstack/react-virtual';
import type { Alert } from '@tocsin/api/live-events';
import { ascending, descending } from '@tocsin/common/order';
import { type KeyboardEvent, useEffect, useMemo, useRef } from 'react';
import { useSettings } from '../../browser/local-storage';
import { useKeys } from '../../browser/use-keys';
import type { RowTexts } from '../../components/row-text';
import { getLabel, rankByUrgency } from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';
import classes from './alert-list.module.css';
import { ListRow, type RowActions, WIDE } from './alert-rows';
import type { Sorting } from './alerts-view';
import { groupIntoSections, listRows, type Row, type Section } from './sections';

/** The props that the list view and the column view both pass to their rows. */
export interface AlertListSharedProps extends RowActions {
  readonly texts: RowTexts;
  /** The fingerprint of the alert that is open in the panel, or ''. */
  readonly openAlert: string;
}

interface Props extends AlertListSharedProps {
  readonly label: string;
  readonly rows: readonly Row[];
  /** Whether `j`, `k`, `Home` and `End` move in this list. */
  readonly hasShortcuts?: boolean;
}

/** The row height in pixels for each layout. */
const heights = { normal: 48, dense: 28, narrow: 60 };

/** Renders a virtualized list of group headers and alerts, with keyboard navigation. */
export function AlertList({ label, rows, openAlert, hasShortcuts = true, ...parts }: Props) {
  const { density } = useSettings();
  const scroller = useRef<HTMLDivElement>(null);
  const size = useElementSize();
  const width = size.width || innerWidth;
  const layout = width < WIDE ? 'narrow' : density;
  const height = heights[layout];
  // This is a ref instead of state, because a second key press can arrive before the next render.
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
    // Live updates move rows, so find the row by key. If it is gone, the following row has taken its index.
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

/** Returns the section key and alert fingerprint of the row with the keyboard focus, or null if no row has it. */
export function getFocusedRow(): { readonly section: string; readonly alert: string | null } | null {
  const row = document.activeElement?.closest<HTMLElement>('[data-row]');
  return row ? { section: row.dataset['section'] ?? '', alert: row.dataset['alert'] ?? null } : null;
}

export function focusAlert(fingerprint: string): void {
  document.querySelector<HTMLElement>(`[data-alert="${CSS.escape(fingerprint)}"] [data-main]`)?.focus();
}

interface AlertColumnsProps extends AlertListSharedProps {
  readonly label: string;
  readonly alerts: readonly Alert[];
  readonly groups: Groups;
  readonly sorting: Sorting;
}

/** If a label has more values than this, those with the fewest active alerts share the last column. */
const MAX_COLUMNS = 24;

/** Renders one column of alerts for each value of a label. */
export function AlertColumns({ label, alerts, groups, sorting, ...parts }: AlertColumnsProps) {
  const columns = useMemo(() => {
    const valueOf = ({ labels }: Section): string => getLabel(labels, label);
    const activeIn = (section: Section): number => section.alerts.length - section.inactive.size;
    // Sort by severity or name instead of size, so that columns don't move as alerts change.
    const all = groupIntoSections(alerts, groups, { kind: 'labels', names: [label] }, 'name');
    all.sort(ascending((one) => rankByUrgency(label, valueOf(one))));
    const smallest = all.length > MAX_COLUMNS ? all.toSorted(descending(activeIn)).slice(MAX_COLUMNS - 1) : [];
    const others = groupIntoSections(
      smallest.flatMap((section) => section.alerts),
      groups,
      { kind: 'none' },
      'name',
    );
    const joined = new Set(smallest);
    return [...all.filter((section) => !joined.has(section)), ...others].map((section) => ({
      title: others.includes(section) ? 'Other' : valueOf(section) || '(empty)',
      active: activeIn(section),
      // Omit the label from the rows, because the column title already shows it.
      rows: listRows([{ ...section, labels: {} }], sorting, null),
    }));
  }, [label, alerts, groups, sorting]);
  return (
    <div className={classes.columns}>
      {columns.map(({ title, active, rows }) => (
        <section key={title} className={classes.column} aria-label={title}>
          <h2>
            {title} <span className="dimmed">{active}</span>
          </h2>
          <AlertList label={title} rows={rows} hasShortcuts={false} {...parts} />
        </section>
      ))}
    </div>
  );
}
