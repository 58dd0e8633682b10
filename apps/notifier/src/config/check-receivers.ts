import { type DecodeContext, list, object, withDefault } from '@tocsin/config/decode';
import type { YamlFinding } from '@tocsin/config/yaml-document';
import { type Kind, settings } from '../receivers/integration-kinds';
import { type EntriesByKind, receiver, type ReceiverFields, sectionOf, usedKinds } from '../receivers/receiver.schema';
import { globalConfig, type GlobalConfig } from '../receivers/settings/global.schema';
import { isIncomingWebhook } from '../receivers/slack/slack.schema';
import { globalFor } from './compile-receiver';

const sections = object({ global: globalConfig, receivers: withDefault(list(receiver), []) }, 'config.plain');

/** Finds integrations that are incomplete even with the settings they inherit from `global`. Entries with other errors are
 *  skipped, and all entries if `global` has errors. */
export function checkReceivers(decoding: DecodeContext, people: readonly string[]): YamlFinding[] {
  const { document } = decoding;
  const context = decoding.again();
  const decoded = sections.decode(document.root, context);
  if (decoded === undefined || context.findings().some(({ path }) => path[0] === 'global')) return [];
  const receivers: readonly (ReceiverFields | undefined)[] = decoded.receivers ?? [];
  const findings: YamlFinding[] = [];
  for (const [at, fields] of receivers.entries()) {
    if (fields === undefined) continue;
    const global = globalFor(fields, decoded.global);
    for (const { index, message } of people.includes(fields.name) ? webhookErrors(fields.entries, global) : []) {
      findings.push(document.finding(['receivers', at, sectionOf('slack'), index], message));
    }
    for (const kind of usedKinds(fields.entries)) {
      for (const { index, message } of entryErrors(kind, fields.entries, global)) {
        findings.push(document.finding(['receivers', at, sectionOf(kind), index], message));
      }
    }
  }
  return findings;
}

/** Contacts of a person that the messages would not reach. */
function webhookErrors({ slack }: EntriesByKind, global: GlobalConfig): { index: number; message: string }[] {
  return slack.flatMap((entry, index) => {
    const inherited = entry && settings.slack.inherit(entry, global);
    const isIgnored = inherited?.ok === true && isIncomingWebhook(inherited.config);
    return isIgnored ? [{ index, message: 'an incoming webhook of Slack ignores the channel' }] : [];
  });
}

function entryErrors<K extends Kind>(
  kind: K,
  entries: EntriesByKind,
  global: GlobalConfig,
): { index: number; message: string }[] {
  return entries[kind].flatMap((entry, index) => {
    if (entry === undefined) return [];
    if (entry === null) return settings[kind].errorsOfNull(global).map((message) => ({ index, message }));
    const inherited = settings[kind].inherit(entry, global);
    return inherited.ok ? [] : inherited.errors.map((message) => ({ index, message }));
  });
}
