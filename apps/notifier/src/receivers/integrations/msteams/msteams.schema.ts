import { exactlyOne } from '../../settings/checks';
import { file, httpConfigField, secretUrl, textOrMessage } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `msteams_config`. */
export const msteams = integrationSettings({
  sendResolved: true,
  contentSettings: ['title', 'text'],
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    title: textOrMessage('msteams.default.title', 'title'),
    summary: textOrMessage('msteams.default.summary', 'lockScreen'),
    text: textOrMessage('msteams.default.text', 'chat'),
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
});

export type MsteamsConfig = ConfigOf<typeof msteams>;
