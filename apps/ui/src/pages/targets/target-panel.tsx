import { useQuery } from '@tanstack/react-query';
import type { Labels } from '@tocsin/api/labels';
import type { ActiveTarget } from '@tocsin/api/targets';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { formatQueryAddress } from '../../browser/address';
import { BellIcon, GraphIcon } from '../../components/icons';
import { LinkButton } from '../../components/link-button';
import { Fact } from '../../components/page-layout';
import { ButtonRow, Facts, Folded, Panel, PanelSection } from '../../components/screen';
import { Note } from '../../components/tones';
import { formatFilterAddress } from '../../features/filter/filter-params';
import { findLastSeenMs } from '../../features/graph/metrics';
import { currentMs, TimeFromNow, useClockFormat } from '../../time/times';
import { formatSeconds } from '../rules/rules';
import { getTargetName } from './targets';

function formatUpSeries({ labels }: ActiveTarget): string {
  return `up${formatLabelSet(labels)}`;
}

/** Returns a text such as `Down since 03:12`. The time comes from the `up` series, so it survives a restart. */
export function useDownText(target: ActiveTarget): string {
  const formatTime = useClockFormat();
  const { data: upMs } = useQuery({
    queryKey: ['last up', target.labels, target.health],
    queryFn: ({ signal }) => findLastSeenMs(`${formatUpSeries(target)} == 1`, currentMs(), signal),
    enabled: target.health === 'down',
    gcTime: 0,
  });
  if (upMs === undefined) return 'Down';
  return upMs === null ? 'Down, and never seen up' : `Down since ${formatTime(upMs)}`;
}

/** Renders a target's last scrape, and its labels before and after relabeling. */
export function TargetPanel({ target, onBack }: { target: ActiveTarget; onBack: () => void }) {
  const { scrapePool, scrapeUrl, health, labels, discoveredLabels, lastError, lastScrape } = target;
  const downText = useDownText(target);
  const name = getTargetName(target);
  return (
    <Panel title={name} label="Target" back={{ to: 'Targets', onBack }}>
      <p className="dimmed">{scrapePool}</p>
      {health === 'down' && (
        <Note tone="critical">
          <b>{downText}:</b> {lastError}
        </Note>
      )}
      <ButtonRow>
        <LinkButton leftSection={<GraphIcon />} href={formatQueryAddress(formatUpSeries(target))}>
          Show when it was up
        </LinkButton>
        <LinkButton leftSection={<BellIcon />} href={formatFilterAddress('alerts', { instance: name })}>
          Show alerts
        </LinkButton>
      </ButtonRow>
      <PanelSection title="Scrape">
        <Facts>
          <Fact name="URL">{scrapeUrl}</Fact>
          <Fact name="Interval">{target.scrapeInterval}</Fact>
          <Fact name="Timeout">{target.scrapeTimeout}</Fact>
          <Fact name="Last scrape">
            {health === 'unknown' ? (
              'None yet'
            ) : (
              <>
                <TimeFromNow at={lastScrape} /> ago, took {formatSeconds(target.lastScrapeDuration)}
              </>
            )}
          </Fact>
        </Facts>
      </PanelSection>
      <PanelSection title="Labels">
        <LabelChips labels={labels} />
      </PanelSection>
      <Folded title="Before relabeling" summary={`${Object.keys(discoveredLabels).length} labels`}>
        <LabelChips labels={discoveredLabels} />
      </Folded>
    </Panel>
  );
}

function LabelChips({ labels }: { labels: Labels }) {
  return (
    <div className="chips">
      {Object.entries(labels).map(([name, value]) => (
        <code key={name} className="chip">
          {name}={JSON.stringify(value)}
        </code>
      ))}
    </div>
  );
}
