import { HIDDEN } from '@tocsin/config/secret';
import { markAsLosingAlerts, type YamlDocument, type YamlPath } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { checkHttpUrl } from '@tocsin/http/client/url.schema';
import { type IntegrationConfig, settings } from '../receivers/integration-kinds';
import { parseAddresses, parseStrictAddressList } from '../receivers/integrations/email/email-addresses';
import type { EmailConfig } from '../receivers/integrations/email/email.schema';
import { toSectionKey } from '../receivers/receiver.schema';
import { hasEither } from '../receivers/settings/checks';
import { listTypicalGroups } from '../receivers/templates/examples';
import { NotificationFacts } from '../receivers/templates/notification-facts';
import type { TemplateFile } from '../receivers/templates/open-templates.loader';
import type { TemplateLanguage, TemplateLibrary } from '../receivers/templates/templates';
import type { LintCode, LintFinding, NotifierConfig } from './notifier-config';
import { listUsedReceivers } from './used-receivers';

/**
 * Finds email addresses and webhook URLs that can't work, and bots that get more messages than they accept. A templated
 * address is checked only if it renders to the same text for all alerts.
 */
export function lintAddresses(config: NotifierConfig, document: YamlDocument): LintFinding[] {
  const { receivers, templates, templateFiles } = config;
  const used = listUsedReceivers(config);
  const findings = new Map<string, LintFinding>();
  const texts = new FixedTexts(templates, templateFiles);
  const bots = new BotRates();
  for (const [at, { name, templateLanguage, integrations }] of receivers.entries()) {
    const known = (text: string): string => texts.of(text, templateLanguage, name) ?? text;
    for (const integration of integrations) {
      const entry = ['receivers', at, toSectionKey(integration.kind), integration.index];
      const problems = [...findProblems(integration, known), ...bots.add(name, integration)];
      for (const { code, field, message, isFatal } of problems) {
        const path = findPath(document, entry, field, integration.kind === 'email' ? 'smtp' : integration.kind);
        // Deduplicate the findings, because several integrations can inherit the same invalid value from `global`.
        const key = JSON.stringify([path, message]);
        const finding = findings.get(key) ?? { ...document.finding(path, message), code };
        findings.set(key, isFatal && used.has(name) ? markAsLosingAlerts(finding) : finding);
      }
    }
  }
  return [...findings.values()];
}

/** Allows for sums of rates such as 0.1 + 0.2, which floating point makes slightly too large. */
const ROUNDING_ERROR = 1e-9;

interface Problem {
  readonly code: LintCode;
  readonly field: YamlPath;
  readonly message: string;
  /** Whether the integration can't deliver anything. Default false. */
  readonly isFatal?: boolean;
}

/**
 * Returns the address problems of one integration. `known` renders a template if its result doesn't depend on alerts.
 */
function findProblems({ kind, config }: IntegrationConfig, known: (text: string) => string): Problem[] {
  if (kind === 'email') return findEmailProblems({ ...config, to: known(config.to), from: known(config.from) });
  if (kind === 'slack') return wrongService(config.apiUrl.reveal(), 'api_url', NOT_FOR_SLACK);
  if (kind === 'msteams') return wrongService(config.webhookUrl.reveal(), 'webhook_url', NOT_FOR_TEAMS);
  if (kind !== 'webhook') return [];
  const url = known(config.url.reveal());
  const services = config.payload === null ? NOT_FOR_WEBHOOKS : NOT_FOR_PAYLOADS;
  return [...findUrlProblems(url), ...wrongService(url, 'url', services, config.payload === null)];
}

/** Adds up the rate limits of the integrations that post to the same bot of a group chat. */
class BotRates {
  /** By the bot's URL or its file. `receiver` is the first one that uses the bot. */
  private readonly usesByBot = new Map<string, { readonly receiver: string; readonly perSecond: number }>();

  /** Adds an integration. Returns a problem if it shares a bot, and takes the sum over the default rate limit. */
  add(receiver: string, { kind, config }: IntegrationConfig): Problem[] {
    if (kind !== 'dingtalk' && kind !== 'feishu' && kind !== 'wecom' && kind !== 'googlechat') return [];
    const bot = config.webhookUrlFile || config.webhookUrl.reveal();
    const earlier = this.usesByBot.get(bot);
    const perSecond = (earlier?.perSecond ?? 0) + (config.limits.rate?.perSecond ?? Infinity);
    this.usesByBot.set(bot, { receiver: earlier?.receiver ?? receiver, perSecond });
    const maxPerSecond = settings[kind].traits.defaultLimits?.rate?.perSecond ?? Infinity;
    if (earlier === undefined || bot.includes(HIDDEN) || perSecond <= maxPerSecond + ROUNDING_ERROR) return [];
    const message =
      `receiver ${quote(earlier.receiver)} uses the same bot, so together they can exceed its rate limit: ` +
      `use another bot, or divide ${maxPerSecond} requests per second among them with delivery.rate_limit`;
    return [
      { code: 'bot-shared', field: [config.webhookUrlFile === '' ? 'webhook_url' : 'webhook_url_file'], message },
    ];
  }
}

/** Patterns of URLs that reject or lose messages from a kind of integration, each with advice for the user. */
type WrongServices = readonly (readonly [RegExp, string])[];

const ALERTS_API = /\/api\/v2\/alerts\/?$|:9093\/(?:api\/v1\/alerts\/?)?$/;
const CONNECTOR = /^[\w.-]+\.office(?:365)?\.com\//;
const DISCORD = /^discord(?:app)?\.com\/api\/webhooks\/[^/]+\/[^/]+$/;
const DINGTALK = /^oapi\.dingtalk\.(?:com|io)\/robot\/send/;
const FEISHU = /^open\.(?:feishu\.cn|larksuite\.com|larkoffice\.com)\/open-apis\/bot\//;
const WECOM = /^qyapi\.weixin\.qq\.com\/cgi-bin\/webhook\/send/;

const NOT_FOR_SLACK: WrongServices = [
  [/^hooks\.slack\.com\/(?:services(?:\/[^/]+){0,2}\/?)?$/, 'lacks its end: copy all of /services/T…/B…/… from Slack'],
  [DISCORD, 'is a webhook of Discord: use discord_configs, or add /slack to it'],
];

const NOT_FOR_TEAMS: WrongServices = [
  [CONNECTOR, 'is a connector, which Microsoft has ended: create a workflow, and use its URL in msteamsv2_configs'],
];

/** Even with the right `payload`, a webhook counts a message that these services drop as delivered. */
const NOT_FOR_PAYLOADS: WrongServices = [
  [DINGTALK, 'is a bot of DingTalk, which responds with 200 even if it drops a message: use dingtalk_configs'],
  [FEISHU, 'is a bot of Feishu or Lark, which responds with 200 even if it drops a message: use feishu_configs'],
  [WECOM, 'is a bot of WeCom, which responds with 200 even if it drops a message: use wecom_configs'],
];

const NOT_FOR_WEBHOOKS: WrongServices = [
  [ALERTS_API, "is Alertmanager's own API, which rejects notifications: write the URL of the service to notify"],
  [/^hooks\.slack\.com\/services\//, 'is a webhook of Slack, which rejects this format: use slack_configs'],
  [DISCORD, 'is a webhook of Discord, which rejects this format: use discord_configs'],
  [CONNECTOR, 'is a webhook of Teams, which rejects this format: use msteamsv2_configs with the URL of a workflow'],
  [/^chat\.googleapis\.com\//, 'is a webhook of Google Chat, which rejects this format: use googlechat_configs'],
  ...NOT_FOR_PAYLOADS,
];

function wrongService(text: string, key: string, services: WrongServices, isFatal = true): Problem[] {
  const url = URL.parse(text);
  const [matched, advice] = services.find(([pattern]) => url !== null && pattern.test(url.host + url.pathname)) ?? [];
  if (advice === undefined) return [];
  // Anyone's own service can have the port or the path of Alertmanager's API.
  const isGuess = matched === ALERTS_API;
  return [{ code: 'address-invalid', field: [key], message: `this URL ${advice}`, isFatal: isFatal && !isGuess }];
}

/**
 * Checks a templated webhook URL; plain URLs were already checked during decoding. The message omits the secret URL.
 */
function findUrlProblems(url: string): Problem[] {
  const begin = isTemplate(url) ? url.slice(0, url.indexOf('{{')) : url;
  const isPossible = isTemplate(url) && (/^https?:\/\//i.test(begin) || 'https://'.startsWith(begin.toLowerCase()));
  const checked = checkHttpUrl(begin);
  if (isPossible || url === '' || url.includes(HIDDEN) || checked.ok) return [];
  const message = `the template gives an invalid URL: ${checked.error}`;
  return [{ code: 'address-invalid', field: ['url'], message, isFatal: true }];
}

function findEmailProblems(config: EmailConfig): Problem[] {
  const { to, from, headers, authUsername, oauth2 } = config;
  const invalid = Object.entries({ to, from }).flatMap(([name, text]): Problem[] => {
    const problem = addressProblem(text);
    if (problem === null) return [];
    return [{ code: 'address-invalid', field: [name], message: problem, isFatal: !parseAddresses(text).ok }];
  });
  if (addressesIn(from).length > 1) {
    invalid.push({ code: 'address-invalid', field: ['from'], message: `${quote(from)} must be only one address` });
  }
  if (authUsername === '' && oauth2 === null && hasEither(config, 'authPassword')) {
    const message = 'the password for this server is not sent: add auth_username, or smtp_auth_username in global';
    invalid.push({ code: 'login-unused', field: ['smarthost'], message });
  }
  const recipients = new Set(addressesIn(to));
  const copies = ['Cc', 'Bcc'].flatMap((name): Problem[] => {
    const missing = addressesIn(headers[name] ?? '').filter((address) => !recipients.has(address));
    if (missing.length === 0 || isTemplate(to)) return [];
    const message = `${name} sends no email to ${missing.join(', ')}: add all recipients to "to"`;
    return [{ code: 'copy-not-sent', field: ['headers', name], message }];
  });
  return [...invalid, ...copies];
}

/** Returns what is wrong with an address list. Null if it is valid, or if a template or variable prevents the check. */
function addressProblem(text: string): string | null {
  // Skip text with an unexpanded `${NAME}` variable, which `findPlaceholders` reports separately.
  if (isTemplate(text) || text.includes('${')) return null;
  const exact = parseStrictAddressList(text);
  if (exact.ok) return null;
  const example = 'such as "Ops, Berlin" <ops@example.org>, oncall@example.org';
  if (parseAddresses(text).ok) {
    return `Alertmanager cannot read ${quote(text)}: separate addresses by commas, and quote names that contain one, ${example}`;
  }
  return `no email can be sent with the address ${quote(text)} (${exact.error}): write a list ${example}`;
}

function addressesIn(text: string): string[] {
  const parsed = isTemplate(text) ? null : parseAddresses(text);
  return parsed?.ok ? parsed.addresses.map(({ address }) => address.toLowerCase()) : [];
}

function isTemplate(text: string): boolean {
  return text.includes('{{');
}

/** Returns the YAML path of a value, or of the `global` setting from which it is inherited. */
function findPath(document: YamlDocument, entry: YamlPath, field: YamlPath, prefix: string): YamlPath {
  const path = [...entry, ...field];
  const isInherited = document.findOffset(path) === document.findOffset(entry);
  return isInherited ? ['global', `${prefix}_${field.join('_')}`] : path;
}

/** A renderer for templates whose result doesn't depend on the alerts. */
class FixedTexts {
  private readonly ofFiles: readonly string[];

  constructor(
    private readonly library: TemplateLibrary,
    files: readonly Pick<TemplateFile, 'text'>[],
  ) {
    this.ofFiles = files.flatMap(({ text }) => wordsIn(text));
  }

  /** Returns the template's constant result. Null if the result depends on the alerts, or if the template fails. */
  of(source: string, language: TemplateLanguage, receiver: string): string | null {
    if (!source.includes('{{')) return source;
    const groups = listTypicalGroups(receiver, 'http://notifier.example').map(({ facts }) => facts);
    // Give a sample alert every label and annotation that the templates could refer to, so that any dependence on
    // alerts shows up as a different result.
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

/** Returns every word of a template that could be a label name, including names with dots and dashes. */
function wordsIn(text: string): string[] {
  return [...(text.match(/\w+/g) ?? []), ...(text.match(/[\w.-]+/g) ?? [])];
}
