import { Button } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import {
  describeAuthor,
  hasSchedule,
  isUntilResolved,
  REPEAT_LOCATION,
  REPEAT_UNTIL,
  type Silence,
  SOURCE,
} from '@tocsin/api/silences';
import { useMemo, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { getErrorMessage } from '../../api/request';
import { formatAddress } from '../../browser/address';
import { CopyTextButton } from '../../components/copy-text-button';
import { LinkButton } from '../../components/link-button';
import { LinkedText } from '../../components/links';
import { Fact } from '../../components/page-layout';
import { ButtonRow, Facts, Panel, PanelSection } from '../../components/screen';
import { ErrorText } from '../../components/states';
import { Badge, Note } from '../../components/tones';
import { expireSilence, moveSilence } from '../../features/silences/silences';
import { ClockTime, TimeFromNow } from '../../time/times';
import { getSilenceState, type SilenceState } from './filter-silences';
import { formatPeriod, readOccurrences } from './occurrences';
import { describeSchedule } from './repeat';
import { NextTimes, PastAlertsSection } from './series-sections';
import { formatSilenceMatchers } from './silence-draft';
import classes from './silence-list.module.css';
import { getTitle, MatcherChips, type Matches, MatchSummary } from './silence-row';

interface Props extends Matches {
  readonly silence: Silence;
  /** The pending occurrence of the silence's series, which may be the silence itself. Undefined if it doesn't repeat. */
  readonly head: Silence | undefined;
  readonly nowMs: number;
  readonly onClose: () => void;
}

/** Renders the details of a silence and of its series, with the buttons that change them. */
export function SilencePanel({ silence, head, nowMs, onClose, ...matches }: Props) {
  const { id, comment, annotations = {} } = silence;
  const state = getSilenceState(silence, nowMs);
  const title = getTitle(silence);
  const link = new URL(formatAddress(['silences', id]), location.href).href;
  return (
    <Panel
      title={title}
      label="Silence"
      action={<CopyTextButton text={link}>Copy link</CopyTextButton>}
      back={{ to: 'Silences', onBack: onClose }}
      onClose={onClose}
    >
      <p className="small-print">Created by {describeAuthor(silence) || '(no author)'}</p>
      {id !== head?.id && <SingleActions silence={silence} state={state} />}
      {head && <SeriesActions head={head} isOpened={id === head.id} />}
      {annotations[SOURCE] !== undefined && state !== 'expired' && (
        <div className={classes.state}>
          <Note tone="plain">
            This silence comes from the entry <b>{annotations[SOURCE]}</b> of a file. Applying that file again undoes
            edits that you make here.
          </Note>
        </div>
      )}
      <PanelSection title="Matchers">
        <MatcherChips silence={silence} />
      </PanelSection>
      {head && <SeriesTimes head={head} nowMs={nowMs} />}
      <PanelSection title="Details">
        <Facts>
          {comment.trim() !== '' && (comment.trim() !== title || comment.includes('://')) && (
            <Fact name="Comment">
              <LinkedText>{comment}</LinkedText>
            </Fact>
          )}
          <SilenceFacts silence={silence} />
          {state !== 'pending' && (
            <Fact name="Alerts">
              <MatchSummary id={id} {...matches} />
            </Fact>
          )}
          <Fact name="ID">
            <code>{id}</code>
          </Fact>
        </Facts>
      </PanelSection>
    </Panel>
  );
}

function SilenceFacts({ silence }: { silence: Silence }) {
  const { startsAt, endsAt, updatedAt, changedBy, annotations } = silence;
  const untilMs = Date.parse(annotations?.[REPEAT_UNTIL] ?? '');
  return (
    <>
      {!hasSchedule(silence) && (
        <>
          <Fact name="Starts">
            <ClockTime at={startsAt} />
          </Fact>
          <Fact name={isUntilResolved(silence) ? 'Latest end' : 'Expires'}>
            <ClockTime at={endsAt} />
          </Fact>
        </>
      )}
      {!Number.isNaN(untilMs) && (
        <Fact name="Repeats until">
          <ClockTime at={untilMs} />
        </Fact>
      )}
      <Fact name="Updated">
        <ClockTime at={updatedAt} />
        {changedBy !== undefined && ` by ${changedBy}`}
      </Fact>
    </>
  );
}

const STATE_NAMES = { active: 'Active', pending: 'Scheduled', expired: 'Expired' } as const;

function SingleActions({ silence, state }: { silence: Silence; state: SilenceState }) {
  const mayChange = useAccess().mayChangeSilence(silence);
  const { isBusy, error, run } = useChange();
  const action = state === 'expired' ? 'Recreate' : 'Edit';
  return (
    <>
      <p className={classes.state}>
        <Badge tone={state === 'active' ? 'silenced' : 'plain'}>{STATE_NAMES[state]}</Badge>{' '}
        <Expiry silence={silence} state={state} />
      </p>
      {mayChange && (
        <ButtonRow>
          <LinkButton href={formatAddress(['silences', silence.id, action.toLowerCase()])}>{action}</LinkButton>
          {state !== 'expired' && (
            <ConfirmedButton
              text="Expire"
              confirmation="Expire now"
              isBusy={isBusy}
              onConfirm={() => run('Not expired', () => expireSilence(silence))}
            />
          )}
        </ButtonRow>
      )}
      {error}
    </>
  );
}

function SeriesActions({ head, isOpened }: { head: Silence; isOpened: boolean }) {
  const mayChange = useAccess().mayChangeSilence(head);
  const { isBusy, error, run } = useChange();
  const following = useMemo(() => readOccurrences(head)?.list(2)[1], [head]);
  return (
    <>
      <p className={classes.state}>
        <Badge tone="silenced">Recurring</Badge> {describeSchedule(head.annotations)}
      </p>
      {mayChange && (
        <ButtonRow>
          <LinkButton href={formatAddress(['silences', head.id, 'edit'])}>
            {isOpened ? 'Edit' : 'Edit series'}
          </LinkButton>
          {following && (
            <Button disabled={isBusy} onClick={() => run('Not skipped', () => moveSilence(head, following.startMs))}>
              Skip next
            </Button>
          )}
          <ConfirmedButton
            text="Stop repeating"
            confirmation="Stop the series"
            isBusy={isBusy}
            onConfirm={() => run('Not stopped', () => expireSilence(head))}
          />
        </ButtonRow>
      )}
      {error}
    </>
  );
}

function SeriesTimes({ head, nowMs }: { head: Silence; nowMs: number }) {
  const occurrences = useMemo(() => readOccurrences(head), [head]);
  if (occurrences === null) return null;
  const location = head.annotations?.[REPEAT_LOCATION] ?? 'UTC';
  const past = occurrences.listPast(1, nowMs);
  return (
    <>
      <NextTimes occurrences={occurrences} location={location} nowMs={nowMs} />
      <PastAlertsSection
        title="Alerts last time"
        note={past.map((period) => formatPeriod(period, location)).join()}
        filter={`{${formatSilenceMatchers(head)}}`}
        periods={past}
      />
    </>
  );
}

/** Runs a change of a silence. `error` shows the last failure, after the words that `run` got for it. */
function useChange() {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState('');
  const queryClient = useQueryClient();
  const run = (failed: string, change: () => Promise<void>): void => {
    setBusy(true);
    setFailure('');
    void change()
      .then(() => queryClient.invalidateQueries({ queryKey: ['silences'] }))
      .catch((error: unknown) => setFailure(`${failed}: ${getErrorMessage(error)}`))
      .finally(() => setBusy(false));
  };
  const error = <ErrorText className={classes.failure} text={failure} />;
  return { isBusy, error, run };
}

interface ConfirmedButtonProps {
  readonly text: string;
  readonly confirmation: string;
  readonly isBusy: boolean;
  readonly onConfirm: () => void;
}

/** Renders a button that needs a second click, because ending a silence can page people right away. */
function ConfirmedButton({ text, confirmation, isBusy, onConfirm }: ConfirmedButtonProps) {
  const [isConfirming, setConfirming] = useState(false);
  const click = (): void => {
    setConfirming(!isConfirming);
    if (isConfirming) onConfirm();
  };
  return (
    <Button
      {...(isConfirming && { variant: 'filled', color: 'red' })}
      disabled={isBusy}
      // Safari blurs a button when it is pressed. `onBlur` would then take the confirmation back before the click.
      onMouseDown={(event) => isConfirming && event.preventDefault()}
      onBlur={() => setConfirming(false)}
      onClick={click}
    >
      {isConfirming ? confirmation : text}
    </Button>
  );
}

function Expiry({ silence, state }: { silence: Silence; state: SilenceState }) {
  const { startsAt, endsAt, updatedAt, changedBy } = silence;
  const isExpiredByHand = changedBy !== undefined && updatedAt === endsAt;
  switch (state) {
    case 'active':
      if (isUntilResolved(silence)) return <span>expires when resolved</span>;
      return (
        <span>
          expires in <TimeFromNow at={endsAt} />
        </span>
      );
    case 'pending':
      return (
        <span>
          starts at <ClockTime at={startsAt} />
        </span>
      );
    case 'expired':
      return (
        <span>
          expired <TimeFromNow at={endsAt} /> ago{isExpiredByHand && ` by ${changedBy}`}
        </span>
      );
  }
}
