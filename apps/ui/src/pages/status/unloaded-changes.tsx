import type { UnloadedChange } from '@tocsin/api/reloads';
import { Card, LimitedList, ProblemRow } from '../../components/card';
import { getFileName } from '../../features/health/health-view';
import { ClockTime } from '../../time/times';

/** Renders the files that someone changed without reloading them. */
export function UnloadedChanges({ changes }: { changes: readonly UnloadedChange[] }) {
  return (
    <Card title="Not reloaded" note="These changes take effect when you run tocsin reload">
      <LimitedList entries={changes} limit={5}>
        {(change) => <ChangeRow key={change.file} change={change} />}
      </LimitedList>
    </Card>
  );
}

function ChangeRow({ change: { file, change, at } }: { change: UnloadedChange }) {
  const title = (
    <>
      {getFileName(file)} was {change}
      {at !== undefined && ' at '}
      {at !== undefined && <ClockTime at={at} />}
    </>
  );
  return <ProblemRow tone="warning" title={title} detail={file} />;
}
