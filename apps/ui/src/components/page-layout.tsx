import { VisuallyHidden } from '@mantine/core';
import { type ReactNode, useEffect } from 'react';
import { SharedValue, useSharedValue } from '../browser/shared-value';

/** Renders a heading for screen readers, for screens that have no visible one. */
export function PageTitle({ children }: { children: string }) {
  return <VisuallyHidden component="h1">{children}</VisuallyHidden>;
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
  return useSharedValue(namedTitle);
}
