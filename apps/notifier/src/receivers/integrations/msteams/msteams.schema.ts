import { exactlyOne } from '../../settings/checks';
import { file, httpConfigField, secretUrl, textOr } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `msteams_config`. */
export const msteams = integrationSettings({
  sendResolved: true,
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    title: textOr('{{ template "msteams.default.title" . }}'),
    summary: textOr('{{ template "msteams.default.summary" . }}'),
    text: textOr('{{ template "msteams.default.text" . }}'),
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
});

export type MsteamsConfig = ConfigOf<typeof msteams>;
