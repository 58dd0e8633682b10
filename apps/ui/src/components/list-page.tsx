import type { ReactNode } from 'react';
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
