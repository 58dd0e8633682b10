import { Checkbox } from '@mantine/core';
import { describeAuthor, isUntilResolved, type Silence } from '@tocsin/api/silences';
import { formatCount } from '@tocsin/common/format-count';
import { clamp } from '@tocsin/common/order';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { useMemo } from 'react';
import { formatAddress } from '../../browser/address';
import { Cell, Item, Row } from '../../components/card';
import { RepeatIcon, SuppressedIcon } from '../../components/icons';
import { LinkButton } from '../../components/link-button';
import { Mark } from '../../components/tones';
import { formatFilterAddress } from '../../features/filter/filter-params';
import type { Period } from '../../features/graph/chart-data';
import { ClockTime, TimeFromNow } from '../../time/times';
import { getPeriod, readOccurrences } from './occurrences';
import { describeSchedule } from './repeat';
import { formatSilenceMatchers } from './silence-draft';
import classes from './silence-list.module.css';

export const WEEK_MS = 7 * 86_400_000;

/** Occurrences that are closer together than this would overlap in the week's bar. */
const SPAN_GAP_MS = 2 * 3_600_000;

/** What a silence has matched. */
export interface Matches {
  /** The number of alerts that it is silencing now. */
  readonly alertCount: number;
  /** When it last matched an alert, in RFC 3339. Undefined if it never did, and null while loading. */
  readonly lastMatch: string | undefined | null;
}

interface RowProps extends Matches {
  readonly silence: Silence;
  readonly isOpen: boolean;
  /** The link that opens the silence's panel. */
  readonly href: string;
}

interface SilenceRowProps extends RowProps {
  readonly isActive: boolean;
  /** The pending occurrence of the silence's series, which may be the silence itself. Undefined if it doesn't repeat. */
  readonly head: Silence | undefined;
  /** The start of today, where the week's bar begins. */
  readonly todayMs: number;
  /** Turns the row into a checkbox. Null unless the user is selecting several silences. */
  readonly selection: { readonly isChecked: boolean; readonly toggle: () => void } | null;
}

/** Renders an active or pending silence, or a whole series. */
export function SilenceRow({ silence, isActive, head, todayMs, isOpen, href, selection, ...matches }: SilenceRowProps) {
  const period = getPeriod(silence);
  const coming = useMemo(
    () => (head && readOccurrences(head)?.sample(todayMs + WEEK_MS, SPAN_GAP_MS)) ?? [],
    [head, todayMs],
  );
  const lead = selection ? (
    <Checkbox
      aria-label={`Select ${formatSilenceMatchers(silence)}`}
      checked={selection.isChecked}
      onChange={selection.toggle}
    />
  ) : (
    <Mark tone={isActive ? 'silenced' : 'plain'}>{head ? <RepeatIcon /> : <SuppressedIcon />}</Mark>
  );
  return (
    <Row isSelected={isOpen}>
      <Item
        lead={lead}
        title={getTitle(silence)}
        note={describeAuthor(silence)}
        detail={<MatcherChips silence={silence} />}
        {...(selection === null && { href })}
      />
      <WeekBar periods={[period, ...coming]} todayMs={todayMs} />
      <Cell
        isBelow
        detail={
          isActive ? (
            <MatchSummary id={silence.id} {...matches} />
          ) : (
            <>
              {head ? 'Next' : 'Starts'} in <TimeFromNow at={period.startMs} />
            </>
          )
        }
      >
        {head && <div>{describeSchedule(head.annotations)}</div>}
        {isActive &&
          (isUntilResolved(silence) ? (
            'Ends when resolved'
          ) : (
            <>
              Ends <ClockTime at={period.endMs} />
            </>
          ))}
        {!isActive && !head && (
          <>
            <ClockTime at={period.startMs} /> to <ClockTime at={period.endMs} />
          </>
        )}
      </Cell>
    </Row>
  );
}

export function ExpiredSilenceRow({ silence, isOpen, href, lastMatch }: RowProps) {
  const detail = (
    <>
      {describeAuthor(silence) || '(no author)'} · ended <TimeFromNow at={silence.endsAt} /> ago
      {lastMatch !== null && (
        <>
          {' '}
          · <LastMatch at={lastMatch} />
        </>
      )}
    </>
  );
  return (
    <Row isSelected={isOpen}>
      <Item
        title={silence.comment.trim() === '' ? formatSilenceMatchers(silence) : getTitle(silence)}
        detail={detail}
        href={href}
      />
      <LinkButton
        size="xs"
        aria-label={`Recreate ${formatSilenceMatchers(silence)}`}
        href={formatAddress(['silences', silence.id, 'recreate'])}
      >
        Recreate
      </LinkButton>
    </Row>
  );
}

const MAX_TITLE_LENGTH = 100;

/** Returns the first line of a silence's comment, shortened if necessary. */
export function getTitle({ comment }: Silence): string {
  const [line = ''] = comment.trim().split('\n', 1);
  return line.length > MAX_TITLE_LENGTH ? `${line.slice(0, MAX_TITLE_LENGTH)}…` : line || 'No comment';
}

export function MatcherChips({ silence }: { silence: Silence }) {
  return (
    <span className={classes.matchers}>
      {silence.matchers.map((matcher, at) => (
        <code key={at} className="chip">
          {formatMatcher(matcherFromApi(matcher))}
        </code>
      ))}
    </span>
  );
}

/** Renders a link to the alerts that a silence is silencing or, if there are none, when it last matched one. */
export function MatchSummary({ id, alertCount, lastMatch }: Matches & { id: string }) {
  if (alertCount === 0) return <LastMatch at={lastMatch} />;
  return (
    <a href={formatFilterAddress('alerts', { '@silenced_by': id })}>Silencing {formatCount(alertCount, 'alert')}</a>
  );
}

function LastMatch({ at }: { at: Matches['lastMatch'] }) {
  if (at === null) return null;
  if (at === undefined) return <span>no alerts matched</span>;
  return (
    <span>
      last matched <TimeFromNow at={at} /> ago
    </span>
  );
}

function WeekBar({ periods, todayMs }: { periods: readonly Period[]; todayMs: number }) {
  const toPercent = (ms: number): number => 100 * clamp((ms - todayMs) / WEEK_MS, 0, 1);
  const shown = periods.filter(({ startMs }) => startMs < todayMs + WEEK_MS);
  return (
    <div className={classes.week} aria-hidden>
      {shown.map(({ startMs, endMs }, at) => (
        <i key={at} style={{ left: `${toPercent(startMs)}%`, width: `${toPercent(endMs) - toPercent(startMs)}%` }} />
      ))}
    </div>
  );
}
