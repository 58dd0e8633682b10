import type { YamlDocument, YamlPath } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { checkHttpUrl } from '@tocsin/http/client/url.schema';
import { parseAddresses, parseExactly } from '../receivers/email/email-addresses';
import type { EmailConfig } from '../receivers/email/email.schema';
import { sectionOf } from '../receivers/receiver.schema';
import { HIDDEN } from '../receivers/settings/url.schema';
import { typicalGroups } from '../receivers/templates/examples';
import { NotificationFacts } from '../receivers/templates/notification-facts';
import type { TemplateFile } from '../receivers/templates/open-templates.loader';
import type { TemplateLanguage, TemplateLibrary } from '../receivers/templates/templates';
import type { LintCode, LintFinding, NotifierConfig } from './notifier-config';

/** Finds addresses of mails and webhooks that nothing can be sent to. Templates count if their text is the same for all alerts. */
export function lintAddresses(
  { receivers, templates, templateFiles }: Pick<NotifierConfig, 'receivers' | 'templates' | 'templateFiles'>,
  document: YamlDocument,
): LintFinding[] {
  const findings = new Map<string, LintFinding>();
  const texts = new FixedTexts(templates, templateFiles);
  for (const [at, { name, templateLanguage, integrations }] of receivers.entries()) {
    const known = (text: string): string => texts.of(text, templateLanguage, name) ?? text;
    for (const { kind, index, config } of integrations) {
      const entry = ['receivers', at, sectionOf(kind), index];
      const problems =
        kind === 'email'
          ? problemsOfMail({ ...config, to: known(config.to), from: known(config.from) })
          : kind === 'webhook'
            ? problemsOfUrl(known(config.url.reveal()))
            : kind === 'msteams'
              ? problemsOfConnector(config.webhookUrl.reveal())
              : [];
      for (const { code, field, message } of problems) {
        const path = placeOf(document, entry, field);
        // Several integrations can inherit the same value.
        findings.set(JSON.stringify([path, message]), { ...document.finding(path, message), code });
      }
    }
  }
  return [...findings.values()];
}

interface Problem {
  readonly code: LintCode;
  readonly field: YamlPath;
  readonly message: string;
}

/** Only a template can give an invalid URL: others were checked. The message does not contain the URL, which is secret. */
function problemsOfUrl(url: string): Problem[] {
  const begin = isTemplate(url) ? url.slice(0, url.indexOf('{{')) : url;
  const isPossible = isTemplate(url) && (/^https?:\/\//i.test(begin) || 'https://'.startsWith(begin.toLowerCase()));
  const checked = checkHttpUrl(begin);
  if (isPossible || url === '' || url.includes(HIDDEN) || checked.ok) return [];
  return [{ code: 'address-invalid', field: ['url'], message: `the template gives an invalid URL: ${checked.error}` }];
}

function problemsOfConnector(url: string): Problem[] {
  if (!/^https:\/\/[\w.-]+\.office(?:365)?\.com\//i.test(url)) return [];
  const message =
    'Microsoft has ended the connectors of Teams: create a workflow, and use its URL in msteamsv2_configs';
  return [{ code: 'address-invalid', field: ['webhook_url'], message }];
}

function problemsOfMail({ to, from, headers }: Pick<EmailConfig, 'to' | 'from' | 'headers'>): Problem[] {
  const invalid = Object.entries({ to, from }).flatMap(([name, text]): Problem[] => {
    const problem = addressProblem(text);
    return problem === null ? [] : [{ code: 'address-invalid', field: [name], message: problem }];
  });
  if (addressesIn(from).length > 1) {
    invalid.push({ code: 'address-invalid', field: ['from'], message: `${quote(from)} must be only one address` });
  }
  const recipients = new Set(addressesIn(to));
  const copies = ['Cc', 'Bcc'].flatMap((name): Problem[] => {
    const missing = addressesIn(headers[name] ?? '').filter((address) => !recipients.has(address));
    if (missing.length === 0 || isTemplate(to)) return [];
    const message = `${name} sends no mail to ${missing.join(', ')}: add all recipients to "to"`;
    return [{ code: 'copy-not-sent', field: ['headers', name], message }];
  });
  return [...invalid, ...copies];
}

/** Null: the addresses are valid, or unknown. */
function addressProblem(text: string): string | null {
  // `findPlaceholders` reports variables.
  if (isTemplate(text) || text.includes('${')) return null;
  const exact = parseExactly(text);
  if (exact.ok) return null;
  const example = 'such as "Ops, Berlin" <ops@example.org>, oncall@example.org';
  if (parseAddresses(text).ok) {
    return `Alertmanager cannot read ${quote(text)}: separate addresses by commas, and quote names that contain one, ${example}`;
  }
  return `no mail can be sent with the address ${quote(text)} (${exact.error}): write a list ${example}`;
}

function addressesIn(text: string): string[] {
  const parsed = isTemplate(text) ? null : parseAddresses(text);
  return parsed?.ok ? parsed.addresses.map(({ address }) => address.toLowerCase()) : [];
}

function isTemplate(text: string): boolean {
  return text.includes('{{');
}

/** The path of a value, or of the setting in `global` from which it is inherited. */
function placeOf(document: YamlDocument, entry: YamlPath, field: YamlPath): YamlPath {
  const path = [...entry, ...field];
  const isInherited = document.offsetOf(path) === document.offsetOf(entry);
  return isInherited ? ['global', `smtp_${field.join('_')}`] : path;
}

/** Finds out what templates give if that is the same for all alerts. */
class FixedTexts {
  private readonly ofFiles: readonly string[];

  constructor(
    private readonly library: TemplateLibrary,
    files: readonly Pick<TemplateFile, 'text'>[],
  ) {
    this.ofFiles = files.flatMap(({ text }) => wordsIn(text));
  }

  /** Null: the text depends on the alerts, or the template fails. */
  of(source: string, language: TemplateLanguage, receiver: string): string | null {
    if (!source.includes('{{')) return source;
    const groups = typicalGroups(receiver, 'http://notifier.example').map(({ facts }) => facts);
    // An alert with all labels and annotations that the templates can refer to.
    const labels = Object.fromEntries([...this.ofFiles, ...wordsIn(source)].map((name) => [name, 'any value']));
    const [{ notification }] = groups as [NotificationFacts];
    const alerts = notification.alerts.map((alert) => ({ ...alert, labels, annotations: labels }));
    const withLabels = { ...notification, alerts, groupLabels: labels, routeLabels: labels };
    const texts = new Set<string | null>();
    for (const facts of [new NotificationFacts(withLabels, receiver, 'http://notifier.example'), ...groups]) {
      const rendered = this.library[language].of(facts).text(source);
      texts.add(rendered.ok ? rendered.text : null);
      if (texts.size > 1) return null;
    }
    return [...texts][0] ?? null;
  }
}

/** Names of labels can contain dots and dashes. */
function wordsIn(text: string): string[] {
  return [...(text.match(/\w+/g) ?? []), ...(text.match(/[\w.-]+/g) ?? [])];
}
