import { decodeHTMLStrict } from 'entities/decode';
import type { Email } from 'postal-mime';

/** The visible parts of an email. */
interface VisibleEmail {
  readonly subject: string;
  /** The text of its HTML: without head and tags, white space collapsed. */
  readonly text: string;
  /** URLs of its links, in order. */
  readonly links: readonly string[];
}

/** Returns what a reader sees of an HTML email. Throws if the email has no HTML. */
export function toVisibleEmail({ subject = '', html }: Email): VisibleEmail {
  if (html === undefined) throw new Error(`the email has no HTML: ${subject}`);
  const body = html.replace(/<head[\s>][\s\S]*?<\/head>/i, '').replace(/<(style|script)[\s>][\s\S]*?<\/\1>/gi, '');
  const links = [...body.matchAll(/<a\s[^>]*href="([^"]*)"/gi)].map(([, link]) => decodeHTMLStrict(link ?? ''));
  // Only block elements separate words.
  const spaced = body.replace(/<(?:br|p|div|td|tr|table|h\d|hr)[\s>/]/gi, ' $&').replace(/<[^>]*>/g, '');
  return { subject, text: decodeHTMLStrict(spaced).replace(/\s+/g, ' ').trim(), links };
}
