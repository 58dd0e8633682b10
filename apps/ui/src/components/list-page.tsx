import { SegmentedControl, TextInput } from '@mantine/core';
import { useVirtualizer } from '@tanstack/react-virtual';
import { type ReactNode, useEffect, useRef } from 'react';
import classes from './list-page.module.css';

interface ListPageProps {
  readonly title: string;
  /** Filters and sorting, above the list. */
  readonly toolbar: ReactNode;
  /** The list, which scrolls. */
  readonly children: ReactNode;
}

export function ListPage({ title, toolbar, children }: ListPageProps) {
  return (
    <div className={classes.listPage}>
      <div className={classes.toolbar}>
        <h1>{title}</h1>
        {toolbar}
      </div>
      {children}
    </div>
  );
}

interface SearchInputProps {
  readonly label: string;
  readonly placeholder: string;
  readonly value: string;
  readonly onChange: (text: string) => void;
}

/** For the toolbar of a `ListPage`, where it takes the remaining width. */
export function SearchInput({ label, placeholder, value, onChange }: SearchInputProps) {
  return (
    <TextInput
      className={classes.search ?? ''}
      size="xs"
      aria-label={label}
      placeholder={placeholder}
      value={value}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  );
}

interface StateTabsProps<State extends string> {
  /** Titles by state. */
  readonly states: Readonly<Record<State, string>>;
  readonly value: State;
  /** Number of entries; null: not known. */
  readonly countOf: (state: State) => number | null;
  readonly onChange: (state: string) => void;
}

/** For the toolbar of a `ListPage`: chooses the state of the entries that are listed. */
export function StateTabs<State extends string>({ states, value, countOf, onChange }: StateTabsProps<State>) {
  const data = (Object.keys(states) as State[]).map((state) => {
    return { value: String(state), label: `${states[state]} ${countOf(state) ?? ''}`.trimEnd() };
  });
  return <SegmentedControl size="xs" aria-label="State" value={String(value)} onChange={onChange} data={data} />;
}

interface LongListProps<Item> {
  readonly items: readonly Item[];
  readonly keyOf: (item: Item) => string;
  /** Estimated height of a row, px, until it is rendered and measured. */
  readonly rowPx: number;
  /** Index of the item to scroll to when it first appears; -1: none. */
  readonly linkedIndex?: number;
  /** Renders an item. */
  readonly children: (item: Item) => ReactNode;
}

/** A scrolling list that only renders the visible rows, so that it can have any number of them. */
export function LongList<Item>({ items, keyOf, rowPx, linkedIndex = -1, children }: LongListProps<Item>) {
  const scroller = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: items.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowPx,
    getItemKey: (at) => (items[at] === undefined ? at : keyOf(items[at])),
    overscan: 8,
    // Rounded up, or the next row hides the line between them.
    measureElement: (row) => Math.ceil(row.getBoundingClientRect().height),
  });
  const hasLinked = linkedIndex >= 0;
  useEffect(() => {
    if (hasLinked) virtualizer.scrollToIndex(linkedIndex, { align: 'center' });
    // Not again when its index changes: the reader may have scrolled away.
  }, [hasLinked]);
  return (
    <div className="scrolling" ref={scroller}>
      <div style={{ position: 'relative', height: virtualizer.getTotalSize() }} role="list">
        {virtualizer.getVirtualItems().map(({ index, start, key }) => {
          const item = items[index];
          if (item === undefined) return null;
          return (
            <div
              key={key}
              ref={virtualizer.measureElement}
              data-index={index}
              className="virtual-row"
              role="listitem"
              style={{ transform: `translateY(${start}px)` }}
            >
              {children(item)}
            </div>
          );
        })}
      </div>
    </div>
  );
}

interface ExpandableRowProps {
  readonly title: string;
  /** A word beside the title if something is wrong; '' for none. */
  readonly status: string;
  /** Colour of the row's edge and of the status. */
  readonly level: 'critical' | 'warning' | 'normal';
  /** Where the entry belongs, such as its group. */
  readonly note: string;
  /** One line, shown while the row is closed. */
  readonly summary: string;
  /** At the right edge. */
  readonly aside: string;
  /** What `aside` means. */
  readonly asideTitle: string;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
  /** Details, shown while the row is open. */
  readonly children: ReactNode;
}

/** An entry of a long list. */
export function ExpandableRow(props: ExpandableRowProps) {
  const { title, status, level, note, summary, aside, asideTitle, isOpen, onToggle, children } = props;
  return (
    <div className={classes.row} data-level={level}>
      <button type="button" className={classes.head} aria-expanded={isOpen} onClick={onToggle}>
        <span className={classes.title}>
          <strong>{title}</strong>
          {status !== '' && <span className={classes.status}>{status}</span>}
          <span className="small-print">{note}</span>
        </span>
        {!isOpen && <span className={classes.summary}>{summary}</span>}
      </button>
      <span className={classes.aside} title={asideTitle}>
        {aside}
      </span>
      {isOpen && <div className={classes.details}>{children}</div>}
    </div>
  );
}
