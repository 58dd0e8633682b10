import type { ShadowCounts, ShadowDifference, ShadowReport } from '@tocsin/api/shadow';
import { useState } from 'react';
import { useIsWide } from '../../browser/use-width';
import { Card, Cell, Item, LimitedList, LimitedRows, Row, Rows } from '../../components/card';
import { CheckIcon, ClockIcon, InfoIcon, SwapIcon } from '../../components/icons';
import { Screen } from '../../components/screen';
import { NotLoaded } from '../../components/states';
import { formatLargeCount } from '../../components/texts';
import { Mark, Note } from '../../components/tones';
import { KindIcon } from '../../features/receivers/receiver-parts';
import { countDifferences, useShadowReport } from '../../features/shadow/shadow';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime, TimeFromNow } from '../../time/times';
import { compareCounts, describePlace, GAP_REASONS, getDifferenceTitle, summarizeDifference } from './comparison-texts';
import classes from './comparison.module.css';
import { DifferencePanel } from './difference-panel';

/** Renders `#/comparison`, a shadow's report. */
export default function ComparisonPage() {
  const query = useShadowReport();
  const isWide = useIsWide();
  // Undefined until the user opens or closes a difference. Until then, a wide window shows the newest one.
  const [chosen, setChosen] = useState<ShadowDifference | null>();
  const report = query.data;
  if (report === undefined) return <NotLoaded query={query} />;
  const differences = report.differences.toReversed();
  const byDefault = isWide ? (differences[0] ?? null) : null;
  const selected = chosen === undefined ? byDefault : chosen;
  const hosts = report.alertmanagers.map((url) => url.replace(/^https?:\/\//, '')).join(', ');
  const state = (
    <>
      Following {hosts} since <ClockTime at={report.since} />
      {report.isSinceConfigChange && ', when the configuration changed'}, last checked{' '}
      <TimeFromNow at={report.checkedAt} /> ago
    </>
  );
  const panel = selected && <DifferencePanel difference={selected} onClose={() => setChosen(null)} />;
  return (
    <Screen title="Comparison" state={state} panel={panel}>
      {report.warnings.map((warning) => (
        <Note key={warning} tone="warning">
          {warning}
        </Note>
      ))}
      <Card>
        <Verdict report={report} />
        {differences.length > 0 && (
          <LimitedList label="Differences" entries={differences} limit={10}>
            {(difference) => (
              <Row key={toKey(difference)} isSelected={selected !== null && toKey(selected) === toKey(difference)}>
                <Item
                  title={getDifferenceTitle(difference)}
                  note={describePlace(difference)}
                  detail={summarizeDifference(difference)}
                  onSelect={() => setChosen(difference)}
                />
                <Cell>
                  <ClockTime at={difference.at} />
                </Cell>
              </Row>
            )}
          </LimitedList>
        )}
      </Card>
      <NotificationCounts countsByKind={report.notifications} />
      <NotCompared gaps={report.gaps} />
    </Screen>
  );
}

function toKey({ subject, alertmanager, tocsin }: ShadowDifference): string {
  return JSON.stringify([subject, alertmanager, tocsin]);
}

function Verdict({ report }: { report: ShadowReport }) {
  const count = countDifferences(report);
  const alerts = formatLargeCount(report.alerts, 'alert');
  // Until an alert has been compared, there is no proof, so the verdict isn't green.
  let verdict = { tone: 'plain', icon: <ClockIcon />, title: 'No alerts compared yet' };
  if (count > 0)
    verdict = { tone: 'warning', icon: <SwapIcon />, title: `${formatLargeCount(count, 'difference')} in ${alerts}` };
  else if (report.hasCompared) verdict = { tone: 'good', icon: <CheckIcon />, title: `No differences in ${alerts}` };
  return (
    <div className={classes.verdict} data-tone={verdict.tone}>
      {verdict.icon}
      <h2>{verdict.title}</h2>
      <p>The shadow compares receivers, groups, silencing, and inhibition.</p>
    </div>
  );
}

function NotificationCounts({ countsByKind }: { countsByKind: Readonly<Record<string, ShadowCounts>> }) {
  const rows = Object.entries(countsByKind).sort(([, a], [, b]) => b.alertmanager - a.alertmanager);
  if (rows.length === 0) return null;
  const highest = Math.max(...rows.flatMap(([, { alertmanager, tocsin }]) => [alertmanager, tocsin]));
  const legend = (
    <>
      <span className={classes.key} data-sender="alertmanager">
        <i /> Alertmanager sent
      </span>
      <span className={classes.key} data-sender="tocsin">
        <i /> Tocsin would have sent
      </span>
    </>
  );
  return (
    <Card title="Notifications" action={<small>Counts are approximate.</small>} footer={legend}>
      <Rows columns="9rem minmax(0, 1fr) 6rem">
        {rows.map(([kind, counts]) => (
          <Row key={kind}>
            <Item
              lead={
                <Mark tone="plain">
                  <KindIcon kind={kind} />
                </Mark>
              }
              title={kind}
            />
            <Cell isBelow>
              <Bar sender="alertmanager" count={counts.alertmanager} highest={highest} />
              <Bar sender="tocsin" count={counts.tocsin} highest={highest} />
            </Cell>
            <Cell>{compareCounts(counts)}</Cell>
          </Row>
        ))}
      </Rows>
    </Card>
  );
}

/** The length of the longest bar, which leaves room for its number. */
const MAX_BAR_PERCENT = 85;

function Bar({ sender, count, highest }: { sender: keyof ShadowCounts; count: number; highest: number }) {
  const label = `${sender === 'tocsin' ? 'Tocsin would have sent' : 'Alertmanager sent'} ${count}`;
  return (
    <div className={classes.bar} data-sender={sender} role="img" aria-label={label}>
      <i style={{ width: `${(MAX_BAR_PERCENT * count) / highest}%` }} />
      <b>{count.toLocaleString('en')}</b>
    </div>
  );
}

function NotCompared({ gaps }: Pick<ShadowReport, 'gaps'>) {
  const advice = (
    <>
      Run <code>tocsin receivers test --config.file=FILE NAME</code> before you switch.
    </>
  );
  return (
    <Card title="Not compared">
      <Rows columns="minmax(0, 1fr)">
        <Row>
          <Item lead={<InfoIcon />} title="Message texts and delivery" detail={advice} />
        </Row>
        <LimitedRows entries={gaps.toReversed()} limit={5}>
          {({ from, to, reason }) => (
            <Row key={from}>
              <Item
                lead={<ClockIcon />}
                title={
                  <>
                    {formatShortDuration(Date.parse(to) - Date.parse(from))} from <ClockTime at={from} />
                  </>
                }
                detail={GAP_REASONS[reason]}
              />
            </Row>
          )}
        </LimitedRows>
      </Rows>
    </Card>
  );
}
