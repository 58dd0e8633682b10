/** The built-in Handlebars files that lay out a message. Each is the partial `tocsin.<layout>`. */
export const LAYOUT_NAMES = ['email', 'text', 'chat', 'push'] as const;
export type Layout = (typeof LAYOUT_NAMES)[number];

/** The parts of a message that are one line of plain text. `lockScreen` is the title followed by the preview. */
export type MessageLine = 'title' | 'subject' | 'lockScreen' | 'sender' | 'color' | 'priority';

/**
 * The value of a text setting that the user has left out. It stands for a part of Tocsin's message or for a built-in Go
 * template, depending on the recipient. A user who calls that Go template by name always gets it.
 */
export class DefaultText {
  /** The call of the Go template. */
  readonly template: string;

  constructor(
    /** The name of the Go template, such as `slack.default.text`. */
    readonly name: string,
    readonly part: Layout | MessageLine,
    /** Who may get Tocsin's message here. `usesMessage` decides for an integration as a whole. */
    readonly audience: 'everyone' | 'people' = 'everyone',
  ) {
    this.template = `{{ template "${name}" . }}`;
  }

  /** Returns the setting as Alertmanager shows it. Hashes of settings rely on this to be the same in all versions. */
  toJSON(): string {
    return this.template;
  }
}

/** A template that the user wrote, or the default. */
export type TextSetting = string | DefaultText;

/** Returns the template that applies if Tocsin's message doesn't. */
export function toSource(setting: TextSetting): string {
  return typeof setting === 'string' ? setting : setting.template;
}
