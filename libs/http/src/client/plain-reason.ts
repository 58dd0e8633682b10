const UNKNOWN_AUTHORITY = 'the certificate is signed by an unknown authority';

/** Messages of Node.js, undici and OpenSSL, and what to say instead. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^connect ECONNREFUSED\b/, 'connection refused'],
  // Of Unix sockets.
  [/^connect ENOENT (.+)$/, 'no such socket: $1'],
  [/^connect EACCES (.+)$/, 'permission denied: $1'],
  [/^connect (?:EHOSTUNREACH|ENETUNREACH)\b/, 'no route to host'],
  [/^connect ETIMEDOUT\b|^Connect Timeout Error/, 'connecting timed out'],
  [/^timed out after (\d+)000 ms$/, 'timed out after $1 s'],
  // Of `AbortSignal.timeout`.
  [/^The operation was aborted due to timeout$/, 'timed out'],
  [/^getaddrinfo ENOTFOUND (\S+)$/, 'no such host: $1'],
  [/^getaddrinfo EAI_AGAIN (\S+)$/, 'DNS does not answer: looking up $1 failed'],
  [/^read ECONNRESET$|^write EPIPE$|^other side closed$|^socket hang up$/, 'the server closed the connection'],
  [/does not match the HTTP\/1\.1 protocol/, 'the answer is not HTTP'],
  [/:wrong version number:/, 'the server does not use TLS on this port'],
  [/^self[- ]signed certificate|^unable to (?:verify the first|get (?:local )?issuer) certificate/, UNKNOWN_AUTHORITY],
  [/^certificate has expired$/, 'the certificate has expired'],
  [/^Hostname\/IP does not match certificate's altnames/, 'the certificate is for another name'],
  [/^Invalid URL protocol/, 'the scheme must be http or https'],
];

/** Why a connection or request failed, in plain words. */
export function plainReason(message: string): string {
  const reason = message.trim();
  const known = REASONS.find(([pattern]) => pattern.test(reason));
  if (known === undefined) return reason;
  const [pattern, words] = known;
  return words.replace('$1', pattern.exec(reason)?.[1] ?? '');
}

/** Why a URL is invalid if its host ends in a number; otherwise null. Go looks up such names, but by the standard for URLs they can
 *  only be IP addresses. */
export function whyNoAddress(url: string): string | null {
  const [, host = ''] = /^\w+:\/\/(?:[^/?#]*@)?([^/?#:]*)/.exec(url) ?? [];
  const last = host.replace(/\.$/, '').split('.').at(-1) ?? '';
  if (URL.canParse(url) || !/^(?:\d+|0x[\da-f]*)$/i.test(last)) return null;
  return `${host} is not an IP address, and the last part of a name must not be a number: use an alias`;
}
