import { VisuallyHidden } from '@mantine/core';
import { type ReactNode, useEffect } from 'react';
import { SharedValue } from '../browser/shared-value';
import classes from './page-layout.module.css';

/** A heading for screen readers only, on pages without a visible one. */
export function PageTitle({ children }: { children: string }) {
  return <VisuallyHidden component="h1">{children}</VisuallyHidden>;
}

interface DocumentPageProps {
  readonly title: string;
  readonly intro?: string;
  readonly children: ReactNode;
}

/** A page that scrolls as a whole. */
export function DocumentPage({ title, intro, children }: DocumentPageProps) {
  return (
    <div className={classes.documentPage}>
      <h1>{title}</h1>
      {intro !== undefined && <p className={classes.intro}>{intro}</p>}
      {children}
    </div>
  );
}

/** `note`: beside the title. */
export function PageSection({ title, note, children }: { title: ReactNode; note?: ReactNode; children: ReactNode }) {
  return (
    <section className={classes.section}>
      <h2>
        {title}
        {note !== undefined && <span>{note}</span>}
      </h2>
      {children}
    </section>
  );
}

/** An entry of a `dl`. */
export function Fact({ name, children }: { name: string; children: ReactNode }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

const namedTitle = new SharedValue('');

/** Names what a page shows, such as an alert, in the title of the browser tab. '': only the page is named. */
export function usePageTitle(title: string): void {
  useEffect(() => {
    namedTitle.set(title);
    return () => namedTitle.set('');
  }, [title]);
}

/** What the page has named with `usePageTitle`. */
export function useNamedTitle(): string {
  return namedTitle.use();
}
