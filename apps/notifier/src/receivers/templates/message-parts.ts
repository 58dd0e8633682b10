// Decides which settings get a part of Tocsin's message (ADR 64).
import { labelValue } from '@tocsin/labels/label-set';
import { isUrgentSeverity } from '@tocsin/labels/severity';
import { listCalledTemplates } from './default-templates';
import type { DefaultText, Layout, MessageLine } from './default-text';
import type { Message } from './message';
import type { NotificationFacts } from './notification-facts';
import type { TemplateLibrary, Templates } from './templates';

/** The template engines of a configuration. */
export interface MessageEngines extends TemplateLibrary {
  /** The one that the receiver uses. */
  readonly own: Templates;
}

/** Returns whether a setting that was left out gets Tocsin's message, in an integration that uses it. */
export function getsMessage(
  { name, part, audience }: DefaultText,
  isForPerson: boolean,
  { own, go }: MessageEngines,
): boolean {
  if (audience === 'people' && !isForPerson) return false;
  const names = listCalledTemplates(name).filter((called) => !isMeantForOtherPart(called, part));
  return own.ownText?.(name) === undefined && names.every((called) => go.ownText?.(called) === undefined);
}

/** Some bodies repeat the title, and some previews its link, but a user who redefines those means only the title. */
function isMeantForOtherPart(template: string, part: Layout | MessageLine): boolean {
  if (part === 'lockScreen') return template === '__alertmanagerURL' || template.endsWith('.titlelink');
  return isLayout(part) && template === '__subject';
}

export function isLayout(part: Layout | MessageLine): part is Layout {
  return !(part in MESSAGE_LINES);
}

/** The colors of attachments in Slack and Mattermost. */
export const COLORS = { red: 'danger', amber: 'warning', blue: '#439fe0', green: 'good', gray: '#808080' };

/** Returns each part of a message that needs no layout, as plain text. */
export const MESSAGE_LINES: Readonly<Record<MessageLine, (message: Message, facts: NotificationFacts) => string>> = {
  title: ({ title }) => title,
  subject: ({ subject }) => subject,
  lockScreen: ({ title, preview }) => `${title}. ${preview}`,
  sender: () => 'Tocsin',
  color: ({ color }) => COLORS[color],
  // This equals the Go template `ntfy.default.priority`, which is too slow for a very large group.
  priority(_, { firing }) {
    const severities = firing.map(({ labels }) => labelValue(labels, 'severity'));
    if (severities.some(isUrgentSeverity)) return 'urgent';
    return severities.every((severity) => severity === 'info') ? 'low' : 'high';
  },
};
