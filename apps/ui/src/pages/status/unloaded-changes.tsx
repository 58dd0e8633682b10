import type { UnloadedChange } from '@tocsin/api/reloads';
import { Card, LimitedRows, ProblemRow, Rows } from '../../components/card';
import { getFileName } from '../../health/health-view';
import { ClockTime } from '../../time/times';

/** Renders the files that someone changed without reloading them. */
export function UnloadedChanges({ changes }: { changes: readonly UnloadedChange[] }) {
  return (
    <Card title="Not reloaded" note="These changes take effect when you run tocsin reload">
      <Rows>
        <LimitedRows entries={changes} limit={5}>
          {(change) => <ChangeRow key={change.file} change={change} />}
        </LimitedRows>
      </Rows>
    </Card>
  );
}

function ChangeRow({ change: { file, change, at } }: { change: UnloadedChange }) {
  const title = (
    <>
      {getFileName(file)} was {change}
      {at !== undefined && ' at '}
      {at !== undefined && <ClockTime ms={Date.parse(at)} />}
    </>
  );
  return <ProblemRow tone="warning" title={title} detail={file} />;
}
