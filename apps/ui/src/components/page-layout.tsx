import { VisuallyHidden } from '@mantine/core';
import { type ReactNode, useEffect } from 'react';
import { SharedValue } from '../browser/shared-value';
import classes from './page-layout.module.css';

/** Renders a heading for screen readers, for screens that have no visible one. */
export function PageTitle({ children }: { children: string }) {
  return <VisuallyHidden component="h1">{children}</VisuallyHidden>;
}

interface DocumentPageProps {
  readonly title: string;
  readonly intro?: string;
  readonly children: ReactNode;
}

/** Lays out a screen that scrolls as a whole, unlike a `ListPage`. */
export function DocumentPage({ title, intro, children }: DocumentPageProps) {
  return (
    <div className={classes.documentPage}>
      <h1>{title}</h1>
      {intro !== undefined && <p className={classes.intro}>{intro}</p>}
      {children}
    </div>
  );
}

/** Renders a section with a heading. `note` appears as small text beside the title. */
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

/** Renders a name and its value as one entry of a `<dl>`. */
export function Fact({ name, children }: { name: string; children: ReactNode }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

const namedTitle = new SharedValue('');

/** Sets the title of the browser tab, for example to an alert's name. With '', the tab shows the screen's name. */
export function usePageTitle(title: string): void {
  useEffect(() => {
    namedTitle.set(title);
    return () => namedTitle.set('');
  }, [title]);
}

/** Returns the title that was set with `usePageTitle`, or ''. */
export function useNamedTitle(): string {
  return namedTitle.use();
}
