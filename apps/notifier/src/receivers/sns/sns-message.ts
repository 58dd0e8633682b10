import type { PublishCommandInput } from '@aws-sdk/client-sns';
import { oneLine, truncateRunes } from '../templates/field-rules';
import type { Rendering } from '../templates/rendering';
import type { SnsConfig } from './sns.schema';

/** Message with attributes. Source: limits of SNS. */
const MAX_BYTES = 256 * 1024;
const MAX_SMS_BYTES = 1600;
const MAX_SUBJECT_LENGTH = 99;
const MAX_ATTRIBUTE_NAME = 256;

export interface SnsMessage {
  /** '': the default URL of the region. */
  readonly apiUrl: string;
  readonly input: PublishCommandInput;
}

/** `deduplicationId`: for FIFO topics, which drop messages with the same one. Alertmanager has one for each group, so SNS drops every
 *  notification within five minutes of another. Source: Alertmanager, `sns`. */
export function snsMessage(config: SnsConfig, rendering: Rendering, deduplicationId: string): SnsMessage {
  const topic = rendering.required(config.topicArn, 'topic_arn');
  const phone = rendering.required(config.phoneNumber, 'phone_number');
  const target = rendering.required(config.targetArn, 'target_arn');
  const subject = subjectOf(rendering.text(config.subject, 'subject'));
  const attributes = attributesOf(config, rendering);
  const message = rendering.text(config.message, 'body').toWellFormed();
  const maxBytes = phone === '' ? MAX_BYTES - sizeOf(attributes) : MAX_SMS_BYTES;
  const isTruncated = Buffer.byteLength(message) > maxBytes;
  // Keeps the messages of a group in order.
  const fifo = { MessageGroupId: rendering.facts.keyHash, MessageDeduplicationId: deduplicationId };
  if (isTruncated) attributes.set('truncated', 'true');
  return {
    apiUrl: rendering.required(config.apiUrl, 'api_url'),
    input: {
      ...(topic !== '' && { TopicArn: topic, ...(topic.endsWith('.fifo') && fifo) }),
      ...(phone !== '' && { PhoneNumber: phone }),
      ...(target !== '' && { TargetArn: target }),
      ...(config.subject !== '' && subject !== '' && { Subject: subject }),
      Message: isTruncated ? firstBytes(message, phone === '' ? MAX_BYTES - sizeOf(attributes) : maxBytes) : message,
      MessageAttributes: Object.fromEntries(
        [...attributes].map(([name, value]) => [name, { DataType: 'String', StringValue: value } as const]),
      ),
    },
  };
}

/** SNS rejects messages with a subject that is too long or has several lines. */
function subjectOf(text: string): string {
  return truncateRunes(oneLine(text), MAX_SUBJECT_LENGTH);
}

function attributesOf({ attributes }: SnsConfig, rendering: Rendering): Map<string, string> {
  const made = Object.entries(attributes).map(([name, value]) => {
    // Subscriptions filter by attributes, so a message that lacks one may reach the wrong subscribers.
    const render = (source: string): string => rendering.required(source, 'attributes');
    const text = /^AWS\..*PRIORITY$/.test(name) ? rendering.text(value, 'tone') : render(value);
    return [attributeName(render(name)), text.toWellFormed()] as const;
  });
  // SNS rejects empty ones.
  return new Map(made.filter(([name, value]) => name !== '' && value !== ''));
}

/** Letters, digits, `_`, `-` and single dots within the name. Source: SNS, message attributes. */
function attributeName(text: string): string {
  return text
    .replace(/[^\w.-]/g, '_')
    .replace(/\.{2,}/g, '.')
    .replace(/^\.|(?<!\.)\.$/g, '')
    .slice(0, MAX_ATTRIBUTE_NAME);
}

function sizeOf(attributes: ReadonlyMap<string, string>): number {
  return [...attributes].reduce((size, pair) => size + Buffer.byteLength(`${pair.join('')}String`), 0);
}

/** Without `…`, as in Alertmanager. */
function firstBytes(text: string, limit: number): string {
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(Math.max(0, limit))).read);
}
