import { type MessageConfig, usesMessage } from './default-message';
import { type IntegrationConfig, settings } from './integration-kinds';
import { DefaultText } from './templates/default-text';
import { getsMessage, isLayout } from './templates/message-parts';
import { hasAction } from './templates/template-actions';

/** Matches the field `trend`, or the call of a layout that shows it. */
const USES_TREND = /\btrend\b|\btocsin\.(?:email|text|chat|push)\b/;

/**
 * Returns whether an integration's messages have a place for a trend. Those for programs and incident services never do,
 * because a retry can gain or lose a trend, and their IDs promise the same body.
 */
export function showsTrend(integration: IntegrationConfig, messages: MessageConfig, isForPerson: boolean): boolean {
  const { kind, config } = integration;
  const { isForPrograms, incidents, takesOnlyPages } = settings[kind].traits;
  if (isForPrograms || incidents || takesOnlyPages || kind === 'sns') return false;
  if (!usesMessage(integration, messages, isForPerson)) return false;

  const language = config.templateLanguage;
  const engines = { ...messages.templates, own: messages.templates[language] };
  if (language === 'handlebars' && hasAction(config, USES_TREND, language, engines.own)) return true;
  // An email without HTML gets the plain layout, and a receiver with its own text keeps Alertmanager's HTML.
  if (kind === 'email' && config.html === '') return config.text === '';
  if (kind === 'email' && config.text !== '' && !isForPerson) return false;
  const defaults = Object.values(config).filter((value) => value instanceof DefaultText);
  return defaults.some((text) => isLayout(text.part) && getsMessage(text, isForPerson, engines));
}
