import { Button, CloseButton } from '@mantine/core';
import { type ReactNode, useEffect, useRef } from 'react';
import { useIsWide } from '../browser/use-width';
import { BackIcon, ChevronIcon } from './icons';
import classes from './screen.module.css';

interface ScreenProps {
  readonly title: string;
  /** One line of state beside the title, such as "62 rules, evaluated 8s ago". A phone leaves it out. */
  readonly state?: ReactNode;
  /** Buttons and inputs at the right end of the title line. */
  readonly actions?: ReactNode;
  /** A `Panel`. Without one, the cards take the whole width. */
  readonly panel?: ReactNode;
  /** The `Card`s, from top to bottom. */
  readonly children: ReactNode;
}

/**
 * Lays out a screen: a title with one line of state, cards on the left, and a panel on the right. Fill the cards with
 * the components of `card.tsx`, `tones.tsx`, and `person.tsx`.
 *
 * @example
 * <Screen title="Targets" state="48 of 48 up" panel={<Panel title="db1:9100">…</Panel>}>
 *   <Card title="node">
 *     <Rows columns="minmax(0, 1fr) 7rem">
 *       <Row>
 *         <Item title="db1:9100" detail="Every 15s" onSelect={open} />
 *         <Cell><StatusText tone="good">4s ago</StatusText></Cell>
 *       </Row>
 *     </Rows>
 *   </Card>
 * </Screen>
 */
export function Screen({ title, state, actions, panel, children }: ScreenProps) {
  return (
    <div className={classes.screen}>
      <div className={classes.work}>
        <div className={classes.head}>
          <h1>{title}</h1>
          <p>{state}</p>
          {actions}
        </div>
        {children}
      </div>
      {panel}
    </div>
  );
}

interface PanelProps {
  readonly title: string;
  /** The name for screen readers and tests, such as `Rule`. Defaults to the title. */
  readonly label?: string;
  /** A link or a menu at the right end of the title line. */
  readonly action?: ReactNode;
  /**
   * Set this for the panel of a selected row. Below 1,250 px, that panel covers the cards and gets a button that leads
   * back to them, whose text is `to`. Any other panel moves under the cards.
   */
  readonly back?: { readonly to: string; readonly onBack: () => void };
  /** Adds a close button while the panel is beside the cards. */
  readonly onClose?: () => void;
  readonly children: ReactNode;
}

/** Renders the right side of a `Screen`: the details of the selected row, or the result of what the user entered. */
export function Panel({ title, label = title, action, back, onClose, children }: PanelProps) {
  const isWide = useIsWide();
  const isOwnScreen = back !== undefined && !isWide;
  const Heading = isOwnScreen ? 'h1' : 'h2';
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isOwnScreen) return undefined;
    // The row that has the focus is about to be hidden.
    const row = document.activeElement;
    panel.current?.focus();
    return () => {
      if (row instanceof HTMLElement) row.focus({ preventScroll: true });
    };
  }, [isOwnScreen]);
  return (
    // The panel scrolls, so the keyboard must be able to reach it.
    <section ref={panel} className={classes.panel} aria-label={label} data-own-screen={isOwnScreen} tabIndex={0}>
      {isOwnScreen && (
        <Button className={classes.back} variant="subtle" leftSection={<BackIcon />} onClick={back.onBack}>
          {back.to}
        </Button>
      )}
      <div className={classes.panelHead}>
        <Heading>{title}</Heading>
        {action}
        {isWide && onClose !== undefined && <CloseButton aria-label="Close" onClick={onClose} />}
      </div>
      {children}
    </section>
  );
}

/** Renders a part of a `Panel` with a heading. `action` is a link at the right end of the heading. */
export function PanelSection({ title, action, children }: { title: string; action?: ReactNode; children: ReactNode }) {
  return (
    <section className={classes.section}>
      <div className={classes.sectionHead}>
        <h2>{title}</h2>
        {action}
      </div>
      {children}
    </section>
  );
}

/** Renders a line of buttons, which wraps if they don't fit. */
export function ButtonRow({ children }: { children: ReactNode }) {
  return <div className={classes.buttons}>{children}</div>;
}

/** Renders `Fact`s (see `page-layout.tsx`) with the names in one column and the values in another. */
export function Facts({ children }: { children: ReactNode }) {
  return <dl className={classes.facts}>{children}</dl>;
}

/** Renders a collapsed part at the end of a `Panel`. `summary` hints at what is inside. */
export function Folded({ title, summary, children }: { title: string; summary?: ReactNode; children: ReactNode }) {
  return (
    <details className={classes.folded}>
      <summary>
        {title} <span>{summary}</span>
        <ChevronIcon />
      </summary>
      <div>{children}</div>
    </details>
  );
}
