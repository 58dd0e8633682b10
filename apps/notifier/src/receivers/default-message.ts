// Decides which integrations send Tocsin's message instead of Alertmanager's (ADR 70).
import { type IntegrationConfig, settings } from './integration-kinds';
import { listCalledTemplates } from './templates/default-templates';
import { DefaultText } from './templates/default-text';
import type { TemplateLibrary, Templates } from './templates/templates';

/** The part of a configuration that decides which message an integration sends. */
export interface MessageConfig {
  readonly templates: TemplateLibrary;
  /** Whether receivers with Go templates get Alertmanager's defaults. Source: `--receiver.alertmanager-messages`. */
  readonly usesAlertmanagerMessages?: boolean;
}

/** Slack's pretext defaults to a template, but has no counterpart in Tocsin's message. */
const PRETEXT = 'slack.default.pretext';

/** Returns whether an integration may send Tocsin's message. If so, `getsMessage` decides for each setting. */
export function usesMessage(
  { kind, config }: IntegrationConfig,
  { templates, usesAlertmanagerMessages }: MessageConfig,
  isForPerson: boolean,
): boolean {
  if (isForPerson || config.templateLanguage === 'handlebars') return true;
  const { isTocsinOnly, contentSettings } = settings[kind].traits;
  if (isTocsinOnly) return Object.values(config).some((value) => value instanceof DefaultText);
  if (usesAlertmanagerMessages) return false;
  if (kind === 'email') return config.text === '' && (config.html === '' || config.html instanceof DefaultText);
  if (contentSettings === undefined) return false;
  return Object.entries(config).every(
    ([name, value]) => !contentSettings.includes(name) || isUntouched(name, value, templates.go),
  );
}

/** Returns whether the user has left a setting out, and hasn't redefined its template or one that it calls. */
function isUntouched(name: string, value: unknown, go: Templates): boolean {
  const isBuiltIn = (template: string) => listCalledTemplates(template).every((one) => go.ownText?.(one) === undefined);
  if (value instanceof DefaultText) return isBuiltIn(value.name);
  if (value === `{{ template "${PRETEXT}" . }}`) return isBuiltIn(PRETEXT);
  if (Array.isArray(value)) return value.length === 0;
  // These three default to a `DefaultText`, so an empty one is the user's choice.
  return value === '' && !['title', 'text', 'message'].includes(name);
}
