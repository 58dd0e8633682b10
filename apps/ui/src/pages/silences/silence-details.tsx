import { isUntilResolved, type Silence } from '@tocsin/api/silences';
import { formatAddress } from '../../browser/address';
import { CopyTextButton } from '../../components/copy-text-button';
import { Fact } from '../../components/page-layout';
import { ClockTime, TimeFromNow } from '../../time/times';
import classes from './silence-list.module.css';

interface Props {
  readonly silence: Silence;
  /** RFC 3339; undefined: it never matched an alert. */
  readonly lastMatch: string | undefined;
}

/** Shown when a silence in the list is opened. */
export function SilenceDetails({ silence, lastMatch }: Props) {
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
        <Fact name="Last matched">
          {lastMatch === undefined ? (
            'never'
          ) : (
            <>
              <TimeFromNow ms={Date.parse(lastMatch)} /> ago
            </>
          )}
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
