import { ActionIcon } from '@mantine/core';
import type { AcknowledgeTarget } from '../../acknowledging/acknowledgements.client';
import { alertAddress } from '../../browser/address';
import { CopyLinkIcon } from '../../components/copy-text-button';
import { AcknowledgeIcon, SuppressedIcon } from '../../components/icons';
import { addressWith } from '../../filter/filter-params';
import type { Term } from '../../filter/term';
import { proposalForAlert, proposalForGroup, type SilenceProposal } from '../../silencing/silence-proposal';
import classes from './alert-rows.module.css';
import { commonLabels, type Section, titleOf } from './sections';

export interface GroupActions {
  readonly onSilence: (section: Section) => void;
  readonly onAcknowledge: (shown: AcknowledgeTarget) => void;
}

/** Buttons at the end of a group's row. */
export function SectionActions({ section, onSilence, onAcknowledge }: GroupActions & { readonly section: Section }) {
  const { alerts, labels, acknowledgement } = section;
  const groups = groupsOfSection(section);
  const [only] = alerts.length === 1 ? alerts : [];
  const name = titleOf(only ?? section) || 'this group';
  const address = only === undefined ? addressWith('alerts', labels) : alertAddress(only.fingerprint);
  return (
    <span className={classes.actions}>
      {groups.length > 0 && (
        <ActionIcon
          className={acknowledgement === null ? '' : (classes.taken ?? '')}
          aria-label={acknowledgement === null ? `Acknowledge ${name}` : `Change acknowledgement of ${name}`}
          title={acknowledgement === null ? 'Acknowledge' : 'Change acknowledgement'}
          onClick={() => onAcknowledge({ groups, alerts })}
        >
          <AcknowledgeIcon />
        </ActionIcon>
      )}
      <ActionIcon aria-label={`Silence ${name}`} title="Silence (s)" onClick={() => onSilence(section)}>
        <SuppressedIcon />
      </ActionIcon>
      <CopyLinkIcon address={address} label={`Copy link to ${name}`} />
    </span>
  );
}

/** A group of one alert is silenced as that alert. `terms`: the filter that the section's alerts match. */
export function proposalForSection(section: Section, terms: readonly Term[]): SilenceProposal {
  const [only] = section.alerts.length === 1 ? section.alerts : [];
  if (only !== undefined) return proposalForAlert(only.labels);
  return proposalForGroup(section.labels, commonLabels(section), terms);
}

/** IDs of the notification groups that are acknowledged with the section. Alerts with a common label can be in many groups, with
 *  other alerts, so only those of a single alert count then. */
export function groupsOfSection({ groups, alerts }: Pick<Section, 'groups' | 'alerts'>): readonly string[] {
  const [only] = alerts.length === 1 ? alerts : [];
  return groups.length > 0 ? groups : (only?.groups ?? []);
}
