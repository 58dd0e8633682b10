import type { ShadowDifference } from '@tocsin/api/shadow';
import { LabelList } from '../../features/filter/label-list';
import { Fact } from '../../components/page-layout';
import { Folded, Panel, PanelSection } from '../../components/screen';
import { capitalize } from '../../components/texts';
import { Badge } from '../../components/tones';
import { ClockTime } from '../../time/times';
import { Timeline } from '../../features/timeline/timeline';
import { describePlace, getDifferenceTitle, parseSide } from './comparison-texts';
import classes from './comparison.module.css';

/** Shows what each side did, and what happened to the alert in the shadow. */
export function DifferencePanel({ difference, onClose }: { difference: ShadowDifference; onClose: () => void }) {
  const { at, labels, fingerprint } = difference;
  const isAboutDecision = fingerprint !== undefined;
  const showsGroups = parseSide(difference.alertmanager).groups !== parseSide(difference.tocsin).groups;
  return (
    <Panel
      title={getDifferenceTitle(difference)}
      label="Difference"
      back={{ to: 'Comparison', onBack: onClose }}
      onClose={onClose}
    >
      <p className="dimmed">{describePlace(difference)}</p>
      <p className={classes.when}>
        <Badge tone="warning">Difference</Badge> <ClockTime at={at} />
      </p>
      <dl className={classes.sides}>
        {Object.entries({ Alertmanager: difference.alertmanager, Tocsin: difference.tocsin }).map(([name, text]) => (
          <Fact key={name} name={name}>
            {isAboutDecision ? <Decision text={text} showsGroups={showsGroups} /> : capitalize(text)}
          </Fact>
        ))}
      </dl>
      {isAboutDecision && (
        <PanelSection title="Timeline">
          <Timeline query={{ fingerprint }} />
        </PanelSection>
      )}
      {labels !== undefined && (
        <Folded title="Labels" summary={Object.keys(labels).join(', ')}>
          <LabelList labels={labels} />
        </Folded>
      )}
    </Panel>
  );
}

function Decision({ text, showsGroups }: { text: string; showsGroups: boolean }) {
  const { state, groups } = parseSide(text);
  return (
    <>
      <b>{capitalize(state)}</b>
      {showsGroups && groups}
    </>
  );
}
