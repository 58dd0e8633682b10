import { isSet, firstSet } from '../../settings/checks';
import { httpConfigField, text, textOrMessage, url } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `webex_config`. */
export const webex = integrationSettings({
  sendResolved: true,
  contentSettings: ['message'],
  fields: {
    httpConfig: httpConfigField,
    apiUrl: url,
    message: textOrMessage('webex.default.message', 'chat'),
    roomId: text,
  },
  checks: ({ roomId, httpConfig }) => [
    [!isSet(roomId), 'missing room_id on webex_config'],
    // Authorization in `global` is not enough.
    [httpConfig === null || httpConfig.authorization === null, 'missing webex_configs.http_config.authorization'],
  ],
  inherit: (own, global) => ({ apiUrl: firstSet(own.apiUrl, global.webex_api_url) }),
  checksWithGlobal: ({ apiUrl }) => [[!isSet(apiUrl), 'no global Webex URL set']],
});

export type WebexConfig = ConfigOf<typeof webex>;
