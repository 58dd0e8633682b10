import { Button, Checkbox } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { describeAuthor, isUntilResolved, type Silence } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { memo, useState } from 'react';
import { getErrorMessage } from '../../api/request.client';
import { formatAddress } from '../../browser/address';
import { CopyTextButton } from '../../components/copy-text-button';
import { LinkedText } from '../../components/links';
import { Fact } from '../../components/page-layout';
import { plural } from '../../components/texts';
import { formatFilterAddress } from '../../filter/filter-params';
import { expireSilence } from '../../silencing/silences.client';
import { ClockTime, TimeFromNow, useNow } from '../../time/times';
import type { SilenceState } from './filter-silences';
import { formatSilenceMatchers } from './silence-draft';
import classes from './silence-list.module.css';

interface Props {
  readonly silence: Silence;
  readonly state: SilenceState;
  /** Number of currently silenced alerts. */
  readonly alertCount: number;
  /** When the silence last matched an alert, in RFC 3339. Undefined if it never did, and null while loading. */
  readonly lastMatch: string | undefined | null;
  readonly isOpen: boolean;
  /** The link that expands or collapses the details. */
  readonly href: string;
  readonly isSelected: boolean;
  readonly onToggle: (id: string) => void;
}

export const SilenceRow = memo(function SilenceRow(props: Props) {
  const { silence, state, alertCount, lastMatch, isOpen, href, isSelected, onToggle } = props;
  const { id, matchers, comment } = silence;
  const action = state === 'expired' ? 'Recreate' : 'Edit';
  return (
    <article className={classes.row} aria-current={isOpen || undefined}>
      <Checkbox
        size="xs"
        aria-label={`Select ${formatSilenceMatchers(silence)}`}
        checked={isSelected}
        onChange={() => onToggle(id)}
      />
      <div className={classes.text}>
        <a className={classes.matchers} href={href} aria-expanded={isOpen}>
          {matchers.map((matcher, at) => (
            <code key={at}>{formatMatcher(matcherFromApi(matcher))}</code>
          ))}
        </a>
        <p>
          <span className={classes.author}>{describeAuthor(silence) || '(no author)'}</span>{' '}
          <LinkedText>{comment}</LinkedText>
        </p>
        {isOpen && <SilenceDetails silence={silence} lastMatch={lastMatch} />}
      </div>
      <div className={classes.status}>
        <Expiry silence={silence} state={state} />
        {state === 'active' && alertCount > 0 ? (
          <a href={formatFilterAddress('alerts', { '@silenced_by': id })}>
            {alertCount} {plural(alertCount, 'alert')}
          </a>
        ) : (
          state !== 'pending' && <LastMatch at={lastMatch} />
        )}
      </div>
      <Button
        size="compact-xs"
        variant="default"
        component="a"
        aria-label={`${action} ${formatSilenceMatchers(silence)}`}
        href={formatAddress(['silences', id, action.toLowerCase()])}
      >
        {action}
      </Button>
      {state !== 'expired' && <ExpireButton silence={silence} />}
    </article>
  );
});

/** Renders the Expire button. It needs a second click to confirm, because expiring can notify people right away. */
function ExpireButton({ silence }: { silence: Silence }) {
  const [step, setStep] = useState<'offered' | 'confirming' | 'sending'>('offered');
  const [error, setError] = useState('');
  const queryClient = useQueryClient();
  const expire = async (): Promise<void> => {
    setStep('sending');
    setError('');
    try {
      await expireSilence(silence);
      await queryClient.invalidateQueries({ queryKey: ['silences'] });
    } catch (failure) {
      setError(getErrorMessage(failure));
      setStep('offered');
    }
  };
  if (step === 'offered') {
    return (
      <>
        <Button
          size="compact-xs"
          variant="default"
          aria-label={`Expire ${formatSilenceMatchers(silence)}`}
          onClick={() => setStep('confirming')}
        >
          Expire
        </Button>
        {error !== '' && (
          <p className={classes.rowError} role="alert">
            Not expired: {error}
          </p>
        )}
      </>
    );
  }
  return (
    <Button
      size="compact-xs"
      color="red"
      autoFocus
      disabled={step === 'sending'}
      // Safari blurs a button when it is pressed. `onBlur` would then remove this button before its click fires.
      onMouseDown={(event) => event.preventDefault()}
      onBlur={() => setStep((current) => (current === 'confirming' ? 'offered' : current))}
      onClick={() => void expire()}
    >
      Expire now
    </Button>
  );
}

function Expiry({ silence, state }: Pick<Props, 'silence' | 'state'>) {
  const { startsAt, endsAt, updatedAt, changedBy } = silence;
  const isExpiredByHand = changedBy !== undefined && updatedAt === endsAt;
  const startMs = Date.parse(startsAt);
  const endMs = Date.parse(endsAt);
  const nowMs = useNow(30_000);
  switch (state) {
    case 'active':
      if (isUntilResolved(silence)) return <span>expires when resolved</span>;
      return (
        <>
          <span>
            expires in <TimeFromNow ms={endMs} />
          </span>
          <progress className={classes.elapsed} value={nowMs - startMs} max={endMs - startMs} aria-hidden />
        </>
      );
    case 'pending':
      return (
        <span>
          starts at <ClockTime ms={startMs} />
        </span>
      );
    case 'expired':
      return (
        <span>
          expired <TimeFromNow ms={endMs} /> ago{isExpiredByHand && ` by ${changedBy}`}
        </span>
      );
  }
}

function LastMatch({ at }: { at: Props['lastMatch'] }) {
  if (at === null) return null;
  if (at === undefined) return <span>never matched</span>;
  return (
    <span>
      last matched <TimeFromNow ms={Date.parse(at)} /> ago
    </span>
  );
}

interface SilenceDetailsProps {
  readonly silence: Silence;
  /** When the silence last matched an alert, in RFC 3339. Undefined if it never did, and null while loading. */
  readonly lastMatch: string | undefined | null;
}

/** Renders the details of an expanded silence. */
function SilenceDetails({ silence, lastMatch }: SilenceDetailsProps) {
  const { id, startsAt, endsAt, updatedAt, changedBy } = silence;
  return (
    <div className={classes.details}>
      <dl>
        <Fact name="Starts">
          <ClockTime ms={Date.parse(startsAt)} />
        </Fact>
        <Fact name={isUntilResolved(silence) ? 'Expires when resolved, no later than' : 'Expires'}>
          <ClockTime ms={Date.parse(endsAt)} />
        </Fact>
        <Fact name="Alerts">
          <LastMatch at={lastMatch} />
        </Fact>
        <Fact name="Updated">
          <ClockTime ms={Date.parse(updatedAt)} />
          {changedBy !== undefined && ` by ${changedBy}`}
        </Fact>
        <Fact name="ID">
          <code>{id}</code>
        </Fact>
      </dl>
      <CopyTextButton text={new URL(formatAddress(['silences', id]), location.href).href}>Copy link</CopyTextButton>
    </div>
  );
}
