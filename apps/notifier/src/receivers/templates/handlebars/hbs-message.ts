import { truncateRunes } from '@tocsin/common/text';
import { getMessage } from '../compose-message';
import type { Message } from '../message';
import type { NotificationFacts } from '../notification-facts';
import { CHAT_SIZE, shortenMessage } from '../shorten-message';
import type { MessageFormat, Rendered } from '../templates';
import type { HbsData } from './hbs-data';

/** The fields that a template may read besides `message` without learning whether the alerts fire. */
const NEUTRAL_FIELDS: ReadonlySet<string | symbol> = new Set<keyof HbsData>([
  'externalUrl',
  'links',
  'groupLabels',
  'commonLabels',
  'commonAnnotations',
  'routeLabels',
]);

/**
 * Renders a template with `message` added to its data. If the template lays out the message's sections and the result
 * is too long for the service, it is rendered again with a shorter message. The last result may still be too long.
 * Any template that is too long with a trend is rendered again without it.
 */
export function renderWithMessage(
  facts: NotificationFacts,
  getData: () => HbsData,
  format: MessageFormat,
  render: (data: object) => Rendered,
): Rendered {
  const { max = Infinity, cut = truncateRunes, markup } = format;
  const input = new TemplateInput(facts, getData, format);
  let result: Rendered;
  do {
    result = render(input.data);
    // Going on without the trend would hide a mistake in the part of the template that shows it.
    if (!result.ok && input.hasTrend && !result.isOverLimit) break;
    if (!input.hasReadSections && !input.hasTrend) break;
    if (result.ok && input.hasReadSections)
      result = { ok: true, text: result.text.trim().replaceAll('\n', markup?.lineBreak ?? '\n') };
    // An error may mean that the result exceeded the limits of the template engine.
  } while ((!result.ok || cut(result.text, max) !== result.text) && input.takeNextVersion());
  return result.ok && input.describesEveryState ? { ...result, describesEveryState: true } : result;
}

/**
 * The data of one template, which notes what the template reads. Both the message and the other data are built on first
 * use, so a layout doesn't pay for the lists of all alerts.
 */
class TemplateInput {
  readonly data: object;
  hasReadSections = false;
  private hasReadState = false;
  private versions: Iterator<Message> | undefined;
  private message: Message | undefined;

  constructor(
    private readonly facts: NotificationFacts,
    getData: () => HbsData,
    private readonly format: MessageFormat,
  ) {
    this.data = new Proxy(
      {},
      {
        ownKeys: () => [...Object.keys(getData()), 'message'],
        getOwnPropertyDescriptor: (_, name) => {
          const exists = name === 'message' || name === 'receiver' || Object.hasOwn(getData(), name);
          return exists ? { enumerable: true, configurable: true } : undefined;
        },
        get: (target, name): unknown => {
          if (name === 'message') return this.readMessage();
          if (name === 'receiver') return facts.receiver;
          if (typeof name === 'symbol' || name in target) return Reflect.get(target, name);
          this.hasReadState ||= !NEUTRAL_FIELDS.has(name);
          return Reflect.get(getData(), name);
        },
      },
    );
  }

  get hasTrend(): boolean {
    return this.message !== undefined && this.message.trend !== null;
  }

  get describesEveryState(): boolean {
    return this.message !== undefined && !this.hasReadState;
  }

  /** Takes the longest version of the message first, and then ever shorter ones. Returns false if none is left. */
  takeNextVersion(): boolean {
    const { size = CHAT_SIZE, max = Infinity, overrides } = this.format;
    this.versions ??= shortenMessage({ ...getMessage(this.facts), ...overrides }, size, max);
    const next = this.versions.next();
    if (next.done) return false;
    this.message = new Proxy(next.value, {
      get: (message, name): unknown => {
        this.hasReadSections ||= name === 'sections';
        return Reflect.get(message, name);
      },
    });
    return true;
  }

  private readMessage(): Message | undefined {
    if (this.message === undefined) this.takeNextVersion();
    return this.message;
  }
}
