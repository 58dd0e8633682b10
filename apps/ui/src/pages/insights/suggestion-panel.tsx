import { Button } from '@mantine/core';
import type { EscalationDay, Insights, Suggestion } from '@tocsin/api/report';
import { formatCount } from '@tocsin/common/format-count';
import { type CSSProperties, useState } from 'react';
import { formatAddress } from '../../browser/address';
import { useSettings } from '../../browser/local-storage';
import { useIsWide } from '../../browser/use-width';
import { Card, Item, Row, Rows } from '../../components/card';
import { CopyTextButton } from '../../components/copy-text-button';
import { ChevronIcon, IdeaIcon } from '../../components/icons';
import { ButtonRow, Panel, PanelSection } from '../../components/screen';
import { Mark } from '../../components/tones';
import type { TimeSpan } from '../../time/days';
import { chooseReplay, countEscalations, describeChange, listDates, type Replay, type RuleChange } from './insights';
import classes from './insights.module.css';

const PROPOSAL_ID = 'suggested-change';

/** The number of dots that fit into the column of one day. */
const MAX_DOTS = 5;

interface Props {
  readonly insights: Insights;
  /** In epoch ms. */
  readonly period: TimeSpan;
}

function describeProposal({ alertname, keepFiringFor }: Suggestion, replay: Replay | null): string {
  if (replay === null) return `Keep ${alertname} firing for ${keepFiringFor}`;
  return `Let ${alertname} wait ${replay.byMs / 60_000} minutes longer`;
}

/** Points to the suggestion in a window that has the panel below the cards. */
export function SuggestionTeaser({ insights: { suggestion } }: Pick<Props, 'insights'>) {
  const isWide = useIsWide();
  if (isWide || suggestion === null) return null;
  const replay = chooseReplay(suggestion);
  const avoided =
    replay === null ? 'repeats' : formatCount(countEscalations(suggestion.days) - replay.remaining, 'escalation');
  const mark = (
    <Mark tone="accent">
      <IdeaIcon />
    </Mark>
  );
  return (
    <Card>
      <Rows>
        <Row>
          <Item
            lead={mark}
            title={`One change would avoid ${avoided}`}
            detail={`${describeProposal(suggestion, replay)}.`}
            onSelect={() => document.getElementById(PROPOSAL_ID)?.scrollIntoView({ block: 'center' })}
          />
          <ChevronIcon />
        </Row>
      </Rows>
    </Card>
  );
}

/** Renders the one change that would help most, with its replay and its price. Tocsin never edits the rule. */
export function SuggestionPanel({ insights: { suggestion, counts }, period }: Props) {
  const [tried, setTried] = useState<string | null>(null);
  if (suggestion === null) {
    return (
      <Panel title="Suggested change">
        <p className={classes.text}>
          There is nothing to suggest. A suggestion appears when an alert flaps, or when it escalates at least five
          times and mostly resolves by itself.
        </p>
      </Panel>
    );
  }
  const { replays } = suggestion;
  const replay = replays.find(({ by }) => by === tried) ?? chooseReplay(suggestion);
  const next = replay === null ? undefined : replays[(replays.indexOf(replay) + 1) % replays.length];
  const change = describeChange(suggestion, replay);
  return (
    <Panel title="Suggested change">
      <div id={PROPOSAL_ID} className={classes.proposal} aria-live="polite">
        <b>{describeProposal(suggestion, replay)}</b>
        <p>
          {replay === null ? `It flaps, and causes new ${counts} when it returns.` : describeGain(suggestion, replay)}
        </p>
        {change !== null && <RuleDiff suggestion={suggestion} change={change} />}
      </div>
      {replay !== null && <ReplaySection suggestion={suggestion} replay={replay} change={change} period={period} />}
      <PanelSection title="The trade-off">
        <p className={classes.text}>
          {replay === null ? (
            `The alert would resolve up to ${suggestion.keepFiringFor} later.`
          ) : (
            <Price replay={replay} />
          )}{' '}
          <a href={formatAddress(['history'], [['filter', `alertname=${JSON.stringify(suggestion.alertname)}`]])}>
            Review its history
          </a>
        </p>
      </PanelSection>
      <ButtonRow>
        {change !== null && (
          <CopyTextButton text={change.after} size="sm" variant="filled">
            Copy the change
          </CopyTextButton>
        )}
        {next !== undefined && <Button onClick={() => setTried(next.by)}>Try another value</Button>}
      </ButtonRow>
    </Panel>
  );
}

function describeGain({ days }: Suggestion, { remaining }: Replay): string {
  const escalations = countEscalations(days);
  const avoided = Math.max(0, escalations - remaining);
  return `${avoided} of its ${escalations} escalations would have been over before anyone was notified.`;
}

function Price({ replay: { remaining, byMs, acknowledgedAvoided } }: { replay: Replay }) {
  return (
    <>
      {remaining === 0
        ? 'A real problem would be reported'
        : `The ${formatCount(remaining, 'remaining escalation')} would have begun`}{' '}
      <b>{byMs / 60_000} minutes later</b>. {acknowledgedAvoided || 'None'} of the avoided ones had been acknowledged.
    </>
  );
}

function RuleDiff({ suggestion: { alertname, rule }, change }: { suggestion: Suggestion; change: RuleChange }) {
  return (
    <pre className={classes.code}>
      {rule !== null && <span className={classes.file}>{rule.file}</span>}
      <span>- alert: {alertname}</span>
      {change.before !== null && (
        <span>
          {'  '}
          <del>{change.before}</del>
        </span>
      )}
      <ins>{`  ${change.after}`}</ins>
    </pre>
  );
}

interface ReplaySectionProps extends Pick<Props, 'period'> {
  readonly suggestion: Suggestion;
  readonly replay: Replay;
  readonly change: RuleChange | null;
}

function ReplaySection({ suggestion: { days }, replay, change, period: { fromMs, toMs } }: ReplaySectionProps) {
  const dates = listDates(fromMs, toMs, useSettings().zone);
  return (
    <PanelSection title={`Replayed on the last ${Math.round((toMs - fromMs) / 86_400_000)} days`}>
      <p className={classes.side}>
        <span>
          {change?.before ? (
            <>
              With <code>{change.before}</code>
            </>
          ) : (
            'As it is'
          )}
        </span>
        <b>{formatCount(countEscalations(days), 'escalation')}</b>
      </p>
      <Dots dates={dates} days={days} before={days} />
      <p className={classes.side}>
        <span>With {change === null ? `${replay.by} more` : <code>{change.after}</code>}</span>
        <b>{formatCount(replay.remaining, 'escalation')}</b>
      </p>
      <Dots dates={dates} days={replay.days} before={days} />
    </PanelSection>
  );
}

interface DotsProps {
  readonly dates: readonly string[];
  readonly days: readonly EscalationDay[];
  /** The real escalations. Those that `days` lacks are drawn as outlines. */
  readonly before: readonly EscalationDay[];
}

/** Renders a column for each day, with a dot for each escalation, or for several if they wouldn't fit. */
function Dots({ dates, days, before }: DotsProps) {
  const perDot = Math.ceil(Math.max(1, ...before.map(({ atNight, byDay }) => atNight + byDay)) / MAX_DOTS);
  const listKinds = (all: readonly EscalationDay[], date: string): (string | undefined)[] => {
    const { atNight = 0, byDay = 0 } = all.find((day) => day.date === date) ?? {};
    const length = Math.min(MAX_DOTS, Math.ceil((atNight + byDay) / perDot));
    return Array.from({ length }, (_, index) => (index * perDot < atNight ? classes.atNight : classes.byDay));
  };
  return (
    <div className={classes.dots} style={{ '--days': dates.length } as CSSProperties} aria-hidden>
      {dates.map((date) => {
        const kinds = listKinds(days, date);
        const gone = listKinds(before, date).slice(kinds.length).fill(classes.gone);
        return (
          <span key={date}>
            {[...kinds, ...gone].map((kind, index) => (
              <i key={index} className={kind} />
            ))}
          </span>
        );
      })}
    </div>
  );
}
