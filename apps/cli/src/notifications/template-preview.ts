import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describeFileError, didYouMean } from '@tocsin/common/errors/input-errors';
import { machineClock } from '@tocsin/common/time/clock';
import { quote } from '@tocsin/go/text/quote';
import type { NotifierConfig } from '@tocsin/notifier/config';
import {
  addressNotification,
  buildFromPayload,
  buildSample,
  describeUnknownIntegration,
  type IntegrationConfig,
  integrationKey,
  type MessagePreview,
  type NotificationFacts,
  previewMessage,
  type Sample,
} from '@tocsin/notifier/receivers';
import { stringify } from 'yaml';
import { HTTP_OPTIONS } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { toLines } from '../command-line/text-output';
import { loadLocalConfig } from '../options/local-config';
import { readTemplateData } from './template-render';

/** Headers that differ in every email, and say nothing about a template. */
const OMITTED_HEADERS: ReadonlySet<string> = new Set(['Date', 'Message-Id']);

/** Tells a browser that a file is UTF-8. In a real email, a MIME header does that. */
const BYTE_ORDER_MARK = '\uFEFF';

/**
 * Runs `tocsin template preview`. Throws a `UsageError` if no receiver or person is named. If an integration fails, it
 * shows the others and then throws.
 */
export const previewTemplates: RunCommand = async (flags, [receiver], console) => {
  if (receiver === undefined) throw new UsageError('the name of a receiver or person is required');
  const config = await loadLocalConfig(flags.text('config.file'), flags);
  const integrations = selectIntegrations(config, receiver, flags.text('integration') || null);
  const facts = await loadNotification(config, receiver, flags);
  const outgoing = { ...HTTP_OPTIONS, externalUrl: () => facts.externalUrl };
  const sections: string[] = [];
  const errors: string[] = [];
  for (const integration of integrations) {
    const key = integrationKey(receiver, integration.kind, integration.index);
    const notification = addressNotification(config, integration, facts);
    if (notification === null) {
      sections.push(`# ${key}\nSends nothing, because send_resolved is false.\n`);
      continue;
    }
    const result = await previewMessage(receiver, integration, notification, config, outgoing);
    const htmlFile = join(flags.text('html.directory'), `preview-${key.replace(/[^\p{L}\p{N}_.]+/gu, '-')}.html`);
    if (result.ok) sections.push(`# ${key}\n${await presentMessage(result.preview, htmlFile)}`);
    else errors.push(`${key}: ${result.error}`);
  }
  console.out(sections.join('\n'));
  if (errors.length > 0) throw new UsageError(errors.join('\n'));
  return 0;
};

/** Returns the integration `only`, or all if that is null. Throws a `UsageError` if there is none. */
function selectIntegrations(config: NotifierConfig, name: string, only: string | null): IntegrationConfig[] {
  const receiver = config.receivers.find((one) => one.name === name);
  if (receiver === undefined) {
    const names = config.receivers.map((one) => one.name);
    const hint = didYouMean(name, names) || (config.people.length === 0 ? '; for a person, add --oncall.file' : '');
    throw new UsageError(`unknown receiver ${quote(name)}${hint}`);
  }
  const known = receiver.integrations.map(({ kind, index }) => `${kind}/${index}`);
  const selected = receiver.integrations.filter((_, at) => only === null || known[at] === only);
  if (selected.length === 0) throw new UsageError(describeUnknownIntegration(name, only, known));
  return selected;
}

/** Loads `--template.data`, or builds the sample. Throws a `UsageError` if the file is invalid or has no alerts. */
async function loadNotification(
  config: NotifierConfig,
  receiver: string,
  flags: FlagValues,
): Promise<NotificationFacts> {
  const file = flags.text('template.data');
  if (file === '') return buildSample(config, receiver, flags.choice<Sample>('sample'), machineClock.nowMs());
  if (flags.isSet('sample')) throw new UsageError('--sample and --template.data cannot be used together');
  const data = await readTemplateData(file);
  if (data.alerts.length === 0) throw new UsageError(`${file}: alerts: expected at least one alert`);
  return buildFromPayload(data, receiver, machineClock.nowMs());
}

/** Returns a message as text, and writes an email's HTML to `htmlFile`. Throws a `UsageError` if it can't. */
async function presentMessage(preview: MessagePreview, htmlFile: string): Promise<string> {
  // Unlike JSON, YAML shows the lines of a text as the recipient sees them.
  if (preview.kind === 'requests') return preview.bodies.map((body) => stringify(body, { lineWidth: 0 })).join('---\n');
  const headers = preview.headers.filter(([name]) => !OMITTED_HEADERS.has(name)).map((header) => header.join(': '));
  const lines = [...headers, '', preview.text.trimEnd()];
  if (preview.html === null) return toLines(lines);
  try {
    await mkdir(dirname(htmlFile), { recursive: true });
    await writeFile(htmlFile, BYTE_ORDER_MARK + preview.html);
  } catch (error) {
    throw new UsageError(`cannot write ${htmlFile}: ${describeFileError(error)}; choose another --html.directory`);
  }
  return toLines([...lines, '', `Wrote the HTML to ${htmlFile}`]);
}
