import type { ReactNode } from 'react';
import classes from './list-page.module.css';

interface Props {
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
export function ExpandableRow(props: Props) {
  const { title, status, level, note, summary, aside, asideTitle, isOpen, onToggle, children } = props;
  return (
    <div className={classes.row} data-level={level}>
      <button type="button" className={classes.head} aria-expanded={isOpen} onClick={onToggle}>
        <span className={classes.title}>
          <strong>{title}</strong>
          {status !== '' && <span className={classes.status}>{status}</span>}
          <span className={classes.note}>{note}</span>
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
