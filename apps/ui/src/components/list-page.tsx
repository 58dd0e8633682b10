import { SegmentedControl, TextInput } from '@mantine/core';
import { useVirtualizer } from '@tanstack/react-virtual';
import { type ReactNode, useEffect, useRef } from 'react';
import classes from './list-page.module.css';

interface ListPageProps {
  readonly title: string;
  /** The filter and sort controls above the list. */
  readonly toolbar: ReactNode;
  /** The list, which scrolls. */
  readonly children: ReactNode;
}

/** Lays out a screen with a fixed title and toolbar above a scrolling list. */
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

/** Renders a search input that fills the remaining width of a `ListPage` toolbar. */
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
  /** The tab titles, keyed by state. */
  readonly states: Readonly<Record<State, string>>;
  readonly value: State;
  /** Returns the number of entries in a state, or null if it is unknown. */
  readonly getCount: (state: State) => number | null;
  readonly onChange: (state: string) => void;
}

/** Renders the tabs in a `ListPage` toolbar that filter the list by state. */
export function StateTabs<State extends string>({ states, value, getCount, onChange }: StateTabsProps<State>) {
  const data = (Object.keys(states) as State[]).map((state) => {
    return { value: String(state), label: `${states[state]} ${getCount(state) ?? ''}`.trimEnd() };
  });
  return <SegmentedControl size="xs" aria-label="State" value={String(value)} onChange={onChange} data={data} />;
}

interface LongListProps<Item> {
  readonly items: readonly Item[];
  readonly getKey: (item: Item) => string;
  /** The estimated row height, used until a row has been rendered and measured. */
  readonly rowPx: number;
  /** The index of an item to scroll to once, or -1 for none. */
  readonly linkedIndex?: number;
  /** Renders an item. */
  readonly children: (item: Item) => ReactNode;
}

/** Renders a virtualized list: only the visible rows are in the DOM, so the list can have any length. */
export function LongList<Item>({ items, getKey, rowPx, linkedIndex = -1, children }: LongListProps<Item>) {
  const scroller = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: items.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowPx,
    getItemKey: (at) => (items[at] === undefined ? at : getKey(items[at])),
    overscan: 8,
    // Round up, or the next row covers the border between the two.
    measureElement: (row) => Math.ceil(row.getBoundingClientRect().height),
  });
  const hasLinked = linkedIndex >= 0;
  useEffect(() => {
    if (hasLinked) virtualizer.scrollToIndex(linkedIndex, { align: 'center' });
    // `linkedIndex` is not a dependency, so that the list doesn't jump back after the user has scrolled away.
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
