import { countIf } from '@tocsin/common/collections';
import { hasEntries } from '@tocsin/common/records';
import { isSet } from '../../settings/checks';
import { flag, httpConfigField, secretText, subsection, text, textMap, textOr } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `sns_config`. */
export const sns = integrationSettings({
  sendResolved: true,
  fields: {
    httpConfig: httpConfigField,
    apiUrl: text,
    /** Null if unset, in which case the SDK finds credentials itself, for example in environment variables. */
    sigv4: subsection(
      {
        region: text,
        accessKey: text,
        secretKey: secretText,
        profile: text,
        roleArn: text,
        externalId: text,
        // Like Alertmanager, Tocsin accepts the following settings but ignores them.
        useFipsStsEndpoint: flag,
        serviceName: text,
        sessionName: text,
        tags: textMap,
      },
      (own) => [
        [
          isSet(own.accessKey) !== isSet(own.secretKey),
          'must provide a AWS SigV4 Access key and Secret Key if credentials are specified in the SigV4 config',
        ],
        [isSet(own.externalId) && !isSet(own.roleArn), 'external_id can only be used with role_arn'],
        [isSet(own.sessionName) && !isSet(own.roleArn), 'session_name can only be used with role_arn'],
        [hasEntries(own.tags) && !isSet(own.roleArn), 'tags can only be used with role_arn'],
      ],
    ),
    topicArn: text,
    phoneNumber: text,
    targetArn: text,
    subject: textOr('{{ template "sns.default.subject" . }}'),
    message: textOr('{{ template "sns.default.message" . }}'),
    attributes: textMap,
    useAwsHttpClient: flag,
  },
  checks: (own) => [
    [
      // Alertmanager accepts exactly one of these three settings, or all three, so an even count is an error.
      countIf([own.targetArn, own.topicArn, own.phoneNumber], isSet) % 2 === 0,
      'must provide either a Target ARN, Topic ARN, or Phone Number for SNS config',
    ],
  ],
});

export type SnsConfig = ConfigOf<typeof sns>;
