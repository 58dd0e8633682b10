import { type CSSProperties, type ReactNode, useState } from 'react';
import classes from './card.module.css';
import { Mark } from './tones';

interface CardProps {
  readonly title?: string;
  /** Small text beside the title. A phone leaves it out. */
  readonly note?: ReactNode;
  /** A link or small text at the right end of the title line. Give a link the class `link`. */
  readonly action?: ReactNode;
  /** Small text below the content, such as a legend. */
  readonly footer?: ReactNode;
  /** Set this for content other than `Rows`, which bring their own padding. */
  readonly isPadded?: boolean;
  readonly children: ReactNode;
}

/** Renders a box on a `Screen`. On a phone, it runs from edge to edge. */
export function Card({ title, note, action, footer, isPadded = false, children }: CardProps) {
  return (
    <section className={classes.card} aria-label={title}>
      {title !== undefined && (
        <div className={classes.header}>
          <h2>{title}</h2>
          <small>{note}</small>
          {action}
        </div>
      )}
      {isPadded ? <div className={classes.inside}>{children}</div> : children}
      {footer !== undefined && <div className={classes.footer}>{footer}</div>}
    </section>
  );
}

interface RowsProps {
  /** A value for `grid-template-columns`. By default, there is one wide column and one that fits its content. */
  readonly columns?: string;
  /** Makes the rows shorter, for rows with a single line of text. */
  readonly isTight?: boolean;
  /** The name for screen readers and tests. */
  readonly label?: string;
  readonly children: ReactNode;
}

/**
 * Renders a list of `Row`s and `HeadingRow`s with common columns, in a `Card` or a `Panel`. On a phone, a row keeps
 * only its first cell, its last cell, and a `Cell` with `isBelow`.
 */
export function Rows({ columns = 'minmax(0, 1fr) auto', isTight = false, label, children }: RowsProps) {
  const style = { '--columns': columns } as CSSProperties;
  return (
    <ul className={classes.rows} style={style} data-tight={isTight} aria-label={label}>
      {children}
    </ul>
  );
}

interface RowProps {
  /** Highlights the row whose panel is open. */
  readonly isSelected?: boolean;
  /** Draws a bar at the left edge for `critical`, `warning`, and `info`. */
  readonly severity?: string | undefined;
  /** One element for each column: usually an `Item`, and then `Cell`s or a button. */
  readonly children: ReactNode;
}

/** Renders one entry of `Rows`. */
export function Row({ isSelected = false, severity, children }: RowProps) {
  return (
    <li className={classes.row} aria-current={isSelected || undefined} data-severity={severity}>
      {children}
    </li>
  );
}

/** Renders the heading of the rows that follow. `children` are the names of the other columns, one element each. */
export function HeadingRow({ title, count, children }: { title: string; count?: number; children?: ReactNode }) {
  return (
    <li className={`${classes.row} ${classes.heading}`}>
      <h2>
        {title} <span>{count?.toLocaleString('en')}</span>
      </h2>
      {children}
    </li>
  );
}

interface ItemProps {
  /** A `Mark`, an `Avatar`, or an icon. */
  readonly lead?: ReactNode;
  readonly title: ReactNode;
  /** Gray text that follows the title, after a dot. */
  readonly note?: ReactNode;
  /** The second line. */
  readonly detail?: ReactNode;
  /** Makes the whole row a link. */
  readonly href?: string;
  /** Makes the whole row a button. Other buttons and links in the row keep working. */
  readonly onSelect?: () => void;
  /** Set this if `onSelect` shows or hides the rows that follow. */
  readonly isExpanded?: boolean;
}

/** Renders the first cell of a `Row`: a name, and at most one more line. */
export function Item({ lead, title, note, detail, href, onSelect, isExpanded }: ItemProps) {
  let name = <b>{title}</b>;
  if (href !== undefined) {
    name = (
      <a className={classes.select} href={href}>
        {name}
      </a>
    );
  } else if (onSelect !== undefined) {
    name = (
      <button type="button" className={classes.select} aria-expanded={isExpanded} onClick={onSelect}>
        {name}
      </button>
    );
  }
  return (
    <div className={classes.item}>
      {lead}
      <div>
        <div className={classes.title}>
          {name}
          {note ? (
            <span className={classes.note}>
              <span> · </span>
              {note}
            </span>
          ) : null}
        </div>
        {detail ? <small>{detail}</small> : null}
      </div>
    </div>
  );
}

interface CellProps {
  /** The second line. */
  readonly detail?: ReactNode;
  /** Keeps the cell on a phone, where it gets a line of its own. */
  readonly isBelow?: boolean;
  readonly children?: ReactNode;
}

/** Renders a cell of a `Row`. The last one is aligned to the right. */
export function Cell({ detail, isBelow = false, children }: CellProps) {
  return (
    <div className={classes.cell} data-below={isBelow || undefined}>
      {children}
      {detail ? <small>{detail}</small> : null}
    </div>
  );
}

interface ProblemRowProps extends Pick<ItemProps, 'note' | 'href' | 'onSelect'> {
  readonly tone: 'critical' | 'warning';
  /** The consequence, such as "alice cannot be paged". */
  readonly title: ReactNode;
  /** The cause. */
  readonly detail: ReactNode;
  /** Buttons that fix the problem or lead to its cause. */
  readonly children?: ReactNode;
}

/** Renders something that is broken. Put these rows into the first card of a screen. */
export function ProblemRow({ tone, children, ...item }: ProblemRowProps) {
  return (
    <li className={`${classes.row} ${classes.problem}`}>
      <Item lead={<Mark tone={tone} />} {...item} />
      {children ? <div className={classes.remedies}>{children}</div> : null}
    </li>
  );
}

/** The number of rows that "Show more" adds at a time, so that a list of any length stays fast. */
const MORE_ROWS = 100;

interface LimitedRowsProps<Entry> {
  readonly entries: readonly Entry[];
  /** The number of rows to show at first. */
  readonly limit: number;
  /** Renders an entry as a `Row` with a `key`. */
  readonly children: (entry: Entry) => ReactNode;
}

/** Renders the first entries of a list inside `Rows`, followed by a row that shows more. */
export function LimitedRows<Entry>({ entries, limit, children }: LimitedRowsProps<Entry>) {
  const [added, setAdded] = useState(0);
  // A single hidden row would take no more room than the button.
  const shown = entries.length === limit + added + 1 ? entries : entries.slice(0, limit + added);
  const hidden = entries.length - shown.length;
  return (
    <>
      {shown.map((entry) => children(entry))}
      {hidden > 0 && (
        <li className={`${classes.row} ${classes.more}`}>
          <button type="button" className="link" onClick={() => setAdded(added + MORE_ROWS)}>
            Show {hidden > MORE_ROWS ? `${MORE_ROWS} of ${hidden.toLocaleString('en')}` : hidden} more
          </button>
        </li>
      )}
    </>
  );
}

/** A list that consists only of `LimitedRows`. */
export function LimitedList<Entry>(props: Omit<RowsProps, 'children'> & LimitedRowsProps<Entry>) {
  return (
    <Rows {...props}>
      <LimitedRows {...props} />
    </Rows>
  );
}
