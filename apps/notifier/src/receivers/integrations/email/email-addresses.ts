import { oneLine } from '@tocsin/common/text';
import { type Result, toFailure } from '@tocsin/go/failure';

/** One mailbox of an address header, such as `Ops <ops@example.org>`. */
interface EmailAddress {
  /** The display name; '' for none. */
  readonly name: string;
  readonly address: string;
}

/** The result of parsing an address list. On success, it contains at least one address. */
type ParsedAddresses = Result<{ addresses: readonly EmailAddress[] }>;

/**
 * Parses a `To` or `From` header, such as `Ops <ops@example.org>, oncall@example.org`, including comments and groups.
 * As in mail programs, addresses can be separated by `;`, and names can have commas.
 */
export function parseAddresses(text: string): ParsedAddresses {
  const exact = parseStrictAddressList(text);
  if (exact.ok) return exact;
  const tokens = tokenize(text);
  const tolerant = tokens === null ? exact : parseTokens(withQuotedNames(tokens));
  return tolerant.ok ? tolerant : exact;
}

/** Parses an RFC 5322 `address-list` strictly. Ignores empty list elements, like Go's `mail.ParseAddressList`. */
export function parseStrictAddressList(text: string): ParsedAddresses {
  const tokens = tokenize(text);
  if (tokens === null) return toFailure(`mail: invalid address list: ${JSON.stringify(text)}`);
  return parseTokens(tokens);
}

/**
 * Rewrites a loosely written address list so that the strict parser accepts it. Semicolons become commas, and display
 * names that contain a comma, as in `Alarms, Inc <alarms@example.org>`, are quoted.
 */
function withQuotedNames(tokens: readonly Token[]): Token[] {
  const comma: Token = { kind: 'special', text: ',' };
  const corrected: Token[] = [];
  /** The elements so far that have no address. They are probably the start of a display name that contains a comma. */
  let names: string[] = [];
  for (const element of splitElements(tokens)) {
    const nameEnd = element.findIndex(({ kind }) => kind === 'special');
    const name = element.slice(0, nameEnd < 0 ? element.length : nameEnd).flatMap(listNameWords);
    if (nameEnd < 0) {
      names.push(name.join(' '));
    } else if (names.length > 0 && element[nameEnd]?.text === '<') {
      corrected.push({ kind: 'quoted', text: [...names, name.join(' ')].join(', ') }, ...element.slice(nameEnd), comma);
      names = [];
    } else {
      corrected.push(...element, comma);
    }
  }
  // Leftover elements are addresses without a domain, which the parser then rejects.
  return [...corrected, ...names.map((text): Token => ({ kind: 'atom', text }))];
}

function splitElements(tokens: readonly Token[]): Token[][] {
  const elements: Token[][] = [[]];
  for (const token of tokens) {
    if (token.kind === 'special' && /[,;]/.test(token.text)) elements.push([]);
    else elements.at(-1)?.push(token);
  }
  return elements.filter((element) => element.length > 0);
}

function parseTokens(tokens: readonly Token[]): ParsedAddresses {
  try {
    const addresses = readList(new Reader(tokens), false);
    return addresses.length > 0 ? { ok: true, addresses } : toFailure('mail: no address');
  } catch (error) {
    if (error instanceof AddressError) return toFailure(`mail: ${error.message}`);
    throw error;
  }
}

/** A syntax error in an address list. `parseTokens` turns it into an error result. */
class AddressError extends Error {}

interface Token {
  readonly kind: 'atom' | 'quoted' | 'domain' | 'special';
  readonly text: string;
  /** The comments before the token, with their parentheses. Only display names keep them. */
  readonly commentsBefore?: readonly string[];
}

const WORD = /[ \t\r\n]+|"((?:[^"\\]|\\.)*)"|(\[[^[\]\\\s]*\])|([<>,:;@])|([^\s\x00-\x1f\x7f()<>[\]:;@\\,"]+)|(\()/y;

/** Splits an address list into tokens. Null if it contains an invalid character or an unclosed comment. */
function tokenize(text: string): Token[] | null {
  const tokens: Token[] = [];
  const comments: string[] = [];
  const add = (kind: Token['kind'], word: string) =>
    tokens.push({ kind, text: word, commentsBefore: comments.splice(0) });
  let at = 0;
  while (at < text.length) {
    WORD.lastIndex = at;
    const match = WORD.exec(text);
    if (match === null) return null;
    const [whole, quoted, domain, special, atom, comment] = match;
    const end = comment === undefined ? at + whole.length : afterComment(text, at);
    if (end < 0) return null;
    if (quoted !== undefined) add('quoted', removeEscapes(quoted));
    else if (domain !== undefined) add('domain', domain);
    else if (special !== undefined) add('special', special);
    else if (atom !== undefined) add('atom', atom);
    else if (comment !== undefined) comments.push(oneLine(removeEscapes(text.slice(at, end))));
    at = end;
  }
  return tokens;
}

function removeEscapes(text: string): string {
  return text.replace(/\\(.)/g, '$1');
}

/** Returns the words of a token within a display name. */
function listNameWords({ commentsBefore = [], text }: Token): string[] {
  return [...commentsBefore, text];
}

/** Returns the index after the comment that begins at `start`, or -1 if it isn't closed. Comments can be nested. */
function afterComment(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    if (text[at] === '\\') at++;
    else if (text[at] === '(') depth++;
    else if (text[at] === ')' && --depth === 0) return at + 1;
  }
  return -1;
}

class Reader {
  private at = 0;

  constructor(private readonly tokens: readonly Token[]) {}

  /** The next token, or undefined at the end of the input. */
  get next(): Token | undefined {
    return this.tokens[this.at];
  }

  take(): Token | undefined {
    return this.tokens[this.at++];
  }

  /** Skips this special character if it is next, and returns whether it was. */
  skip(special: string): boolean {
    const isNext = this.next?.kind === 'special' && this.next.text === special;
    if (isNext) this.at++;
    return isNext;
  }
}

function readList(reader: Reader, inGroup: boolean): EmailAddress[] {
  const addresses: EmailAddress[] = [];
  for (;;) {
    while (reader.skip(','));
    if (reader.next === undefined) {
      if (inGroup) throw new AddressError('unclosed group');
      return addresses;
    }
    if (inGroup && reader.skip(';')) return addresses;
    addresses.push(...readAddress(reader, inGroup));
    const { next } = reader;
    const isComplete = next === undefined || next.text === ',' || (inGroup && next.text === ';');
    if (!isComplete) throw new AddressError('expected comma');
  }
}

/** Reads one address, or all addresses of a group such as `Ops: a@example.org, b@example.org;`. */
function readAddress(reader: Reader, inGroup: boolean): EmailAddress[] {
  const words: Token[] = [];
  for (let word = reader.next; word?.kind === 'atom' || word?.kind === 'quoted'; word = reader.next) {
    words.push(word);
    reader.take();
  }
  // Mail apps show a comment within a name, as in `Alerts (prod) <alerts@example.org>`.
  const name = [...words.flatMap(listNameWords), ...(reader.next?.commentsBefore ?? [])].join(' ');
  if (reader.skip('<')) {
    const address = readAddrSpec(reader, reader.take());
    if (!reader.skip('>')) throw new AddressError('unclosed angle-addr');
    return [{ name, address }];
  }
  if (!inGroup && words.length > 0 && reader.skip(':')) return readList(reader, true);
  if (words.length > 1) throw new AddressError('no angle-addr');
  return [{ name: '', address: readAddrSpec(reader, words[0]) }];
}

function readAddrSpec(reader: Reader, local: Token | undefined): string {
  if (local === undefined || !reader.skip('@')) throw new AddressError("missing '@' or angle-addr");
  const domain = reader.take();
  const hasDomain = domain?.kind === 'domain' || (domain?.kind === 'atom' && isDotted(domain.text));
  if (!hasDomain) throw new AddressError('no domain after @');
  return `${localPart(local)}@${domain.text}`;
}

function localPart({ kind, text }: Token): string {
  if (isDotted(text) && /^[^\s"(),:;<>@[\\\]]+$/.test(text)) return text;
  // A label value must not be able to add an SMTP command.
  if (kind !== 'quoted' || /[\x00-\x1f\x7f<>]/.test(text)) throw new AddressError('invalid local part');
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}

/** Whether the text consists of words separated by single dots. */
function isDotted(text: string): boolean {
  return !/^\.|\.\.|\.$|^$/.test(text);
}
