import { ActionIcon } from '@mantine/core';
import type { Alert } from '@tocsin/api/live-events';
import type { EndedAlert } from '@tocsin/api/timeline';
import { useEffect, useRef, useState } from 'react';
import type { AcknowledgeTarget } from '../../acknowledging/acknowledgements.client';
import { usePageTitle } from '../../browser/page-title';
import { CloseIcon } from '../../components/icons';
import { Loading } from '../../components/states';
import { ExplainAlert, useCurrentExplanation } from '../../explain/explain-alert';
import { labelOf } from '../../live/alert-properties';
import { type SilenceProposal, proposalForAlert } from '../../silencing/silence-proposal';
import { Timeline } from '../../timeline/timeline';
import { AlertChart } from './alert-chart-view';
import { AlertDetails } from './alert-details';
import { AlertGraph } from './alert-graph';
import classes from './alert-panel.module.css';
import { PanelSection } from './panel-section';
import { PreviouslyFiring } from './previously-firing';
import { ResolvedNotifications } from './resolved-notifications';
import { useEndedAlert } from './use-ended-alert';

const NOTIFICATIONS = 'notifications';

interface Props {
  readonly fingerprint: string;
  /** Undefined: the alert is not firing. */
  readonly alert: Alert | undefined;
  readonly onClose: () => void;
  readonly onSilence: (request: SilenceProposal) => void;
  readonly onAcknowledge: (shown: AcknowledgeTarget) => void;
  /** `isAlt`: the label was pressed with the Alt key. */
  readonly onPressLabel: (name: string, value: string, isAlt: boolean) => void;
  /** Whether to scroll to the notifications at first. */
  readonly showNotifications: boolean;
}

/** Everything about one alert, beside the list. */
export function AlertPanel({ fingerprint, alert, onClose, onPressLabel, showNotifications, ...actions }: Props) {
  // An alert that resolves while the panel is open stays visible.
  const [lastKnown, setLastKnown] = useState(alert);
  if (alert !== undefined && alert !== lastKnown) setLastKnown(alert);
  const isResolved = alert === undefined;
  useCurrentExplanation(alert ?? lastKnown);
  const ended = useEndedAlert(fingerprint, isResolved);
  const shown = alert ?? lastKnown ?? (ended ? alertOf(ended) : undefined);
  useEffect(() => {
    if (showNotifications) scrollToNotifications('instant');
  }, [showNotifications]);
  // So that the keyboard continues in the panel.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus({ preventScroll: true }), []);
  const title = shown === undefined ? fingerprint : labelOf(shown.labels, 'alertname') || 'Alert';
  usePageTitle(title);

  return (
    <aside ref={panel} className={classes.panel} aria-label="Alert" tabIndex={-1}>
      <div className={classes.head}>
        <h2>{title}</h2>
        <ActionIcon aria-label="Close" onClick={onClose}>
          <CloseIcon />
        </ActionIcon>
      </div>
      <div className={classes.body}>
        {shown === undefined ? (
          <NotKnown isLoading={ended === undefined} />
        ) : (
          <>
            <AlertChart alert={shown} isResolved={isResolved} />
            <AlertDetails
              alert={shown}
              isResolved={isResolved}
              onPressLabel={onPressLabel}
              onPressNotifications={() => scrollToNotifications()}
              onSilence={() => actions.onSilence(proposalForAlert(shown.labels))}
              onAcknowledge={() => actions.onAcknowledge({ groups: shown.groups, alerts: [shown] })}
            />
            <PanelSection title="Notifications" id={NOTIFICATIONS}>
              {isResolved ? <ResolvedNotifications alert={shown} /> : <ExplainAlert labels={shown.labels} />}
            </PanelSection>
            <AlertGraph alert={shown} isResolved={isResolved} />
            <PreviouslyFiring alert={shown} isResolved={isResolved} />
          </>
        )}
        <PanelSection title="Timeline">
          <Timeline query={{ fingerprint }} />
        </PanelSection>
      </div>
    </aside>
  );
}

export function scrollToNotifications(behavior: ScrollBehavior = 'smooth'): void {
  document.getElementById(NOTIFICATIONS)?.scrollIntoView({ block: 'start', behavior });
}

function alertOf({ fingerprint, labels, annotations, startsAtMs, generatorURL }: EndedAlert): Alert {
  const alert = { fingerprint, labels, annotations, startsAt: startsAtMs, groups: [] };
  return generatorURL === undefined ? alert : { ...alert, generatorURL };
}

function NotKnown({ isLoading }: { isLoading: boolean }) {
  return isLoading ? <Loading /> : <p>This alert is not firing, and there is no record of it.</p>;
}
