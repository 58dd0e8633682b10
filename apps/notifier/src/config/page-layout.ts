import type { IntegrationConfig } from '../receivers/integration-kinds';
import { DEFAULT_EMAIL_HTML, HANDLEBARS_EMAIL_TEXT } from '../receivers/email/email.schema';
import type { NotifierConfig } from './notifier-config';

/** The built-in Go templates that users redefine to customize all of their emails. */
const EMAIL_TEMPLATES = ['email.default.html', 'email.default.subject', '__subject'];

/**
 * Switches the email integration of a person from the on-call file to Tocsin's own layout, which is written in
 * Handlebars. Alertmanager has no on-call pages, so these emails don't need to look like Alertmanager's.
 *
 * Any other integration is returned unchanged. So is an email integration that the user has customized with Go
 * templates, either in its settings or in template files.
 */
export function applyPageLayout(
  integration: IntegrationConfig,
  receiver: string,
  { people, templates }: Pick<NotifierConfig, 'people' | 'templates'>,
): IntegrationConfig {
  if (integration.kind !== 'email' || !people.includes(receiver)) return integration;
  const { config } = integration;
  const hasOwnBody = config.html !== DEFAULT_EMAIL_HTML || config.text !== '';
  const hasTemplatedHeader = [config.from, config.to, ...Object.values(config.headers)].some((text) =>
    text.includes('{{'),
  );
  const hasOwnTemplate = EMAIL_TEMPLATES.some((name) => templates.go.ownText?.(name) !== undefined);
  if (hasOwnBody || hasTemplatedHeader || hasOwnTemplate) return integration;
  return { ...integration, config: { ...config, templateLanguage: 'handlebars', text: HANDLEBARS_EMAIL_TEXT } };
}
