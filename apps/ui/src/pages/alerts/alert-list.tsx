import { useElementSize, useMergedRef } from '@mantine/hooks';
import { useVirtualizer } from '@tanstack/react-virtual';
import type { Alert, Group } from '@tocsin/api/live-events';
import { type KeyboardEvent, useEffect, useMemo, useRef } from 'react';
import { useSettings } from '../../browser/local-storage.client';
import { useKeys } from '../../browser/use-keys';
import type { RowTexts } from '../../components/row-text';
import { labelOf, urgencyOf } from '../../live/alert-properties';
import classes from './alert-list.module.css';
import { ListRow, type RowActions, WIDE } from './alert-rows';
import type { Sorting } from './alerts-view';
import { groupIntoSections, listRows, type Row, type Section } from './sections';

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

/** If there are more values, those with the fewest active alerts share the last column. */
const MAX_COLUMNS = 24;

/** A column of alerts for each value of a label. */
export function AlertColumns({ label, alerts, groups, sorting, ...parts }: AlertColumnsProps) {
  const columns = useMemo(() => {
    const valueOf = ({ labels }: Section): string => labelOf(labels, label);
    const activeIn = (section: Section): number => section.alerts.length - section.inactive.size;
    // By severity or name, so that columns keep their place.
    const all = groupIntoSections(alerts, groups, { kind: 'labels', names: [label] }, 'name');
    all.sort((a, b) => urgencyOf(label, valueOf(a)) - urgencyOf(label, valueOf(b)));
    const smallest =
      all.length > MAX_COLUMNS ? all.toSorted((a, b) => activeIn(b) - activeIn(a)).slice(MAX_COLUMNS - 1) : [];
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
      // Without the label: the title of the column has it.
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
