import type { Member } from '@tocsin/api/health';
import type { ErrorLocation, FailedReload } from '@tocsin/api/reloads';
import { unique } from '@tocsin/common/collections';
import { Card, Item } from '../../components/card';
import { FileIcon } from '../../components/icons';
import { Mark } from '../../components/tones';
import { getFileName } from '../../features/health/health-view';
import { ClockTime } from '../../time/times';
import classes from './status.module.css';

/** A member whose last reload failed. */
interface FailedMember {
  readonly role: Member['role'];
  readonly hostname: string;
  readonly loadedAt: string;
  readonly failure: FailedReload;
}

/** Renders a card for each error that made a reload fail. Members with the same error share a card. */
export function FailedReloads({ members }: { members: readonly Member[] }) {
  const failed = members.flatMap(({ role, report }): FailedMember[] => {
    const failure = report?.reload.failure;
    if (report === undefined || failure === undefined) return [];
    return [{ role, hostname: report.hostname, loadedAt: report.reload.loadedAt, failure }];
  });
  const isCluster = new Set(members.map(({ name }) => name)).size > 1;
  const errors = unique(failed.map(({ failure }) => failure.error));
  return errors.map((error) => (
    <FailureCard key={error} failed={failed.filter(({ failure }) => failure.error === error)} isCluster={isCluster} />
  ));
}

function FailureCard({ failed, isCluster }: { failed: readonly FailedMember[]; isCluster: boolean }) {
  const [first] = failed;
  if (first === undefined) return null;
  const { role, loadedAt, failure } = first;
  const { at, error, location } = failure;
  const where = isCluster ? ` on ${role} ${unique(failed.map(({ hostname }) => hostname)).join(', ')}` : '';
  const title = (
    <>
      The last reload failed{where} at <ClockTime at={at} />
    </>
  );
  // An evaluator can start with the last valid rules, but a notifier needs valid files.
  const isRestartBlocked = role === 'notifier' && location !== undefined;
  const detail = (
    <>
      Your changes are not in effect. The {role} still uses the configuration from <ClockTime at={loadedAt} />.
      {isRestartBlocked && ' A restart would fail.'}
    </>
  );
  const mark = (
    <Mark tone="warning">
      <FileIcon />
    </Mark>
  );
  return (
    <Card isPadded>
      <div role="alert">
        <Item lead={mark} title={title} detail={detail} />
      </div>
      <div className={classes.error}>
        {location !== undefined && <ErrorInFile location={location} />}
        {(location === undefined || error.includes('\n')) && <pre className="code-block">{error}</pre>}
      </div>
    </Card>
  );
}

function ErrorInFile({ location: { file, line, message, excerpt } }: { location: ErrorLocation }) {
  return (
    <>
      <p>
        <b title={file}>
          {getFileName(file)}, line {line}:
        </b>{' '}
        {message}
      </p>
      {excerpt.length > 0 && (
        <pre className={`code-block ${classes.excerpt}`}>
          {excerpt.map((shown) => {
            const Line = shown.line === line ? 'mark' : 'span';
            return (
              <Line key={shown.line} data-line={shown.line}>
                {shown.text}
              </Line>
            );
          })}
        </pre>
      )}
    </>
  );
}
