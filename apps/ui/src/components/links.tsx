/** Returns the URL if it is HTTP or HTTPS, and null otherwise. Labels and annotations may hold `javascript:` URLs. */
export function toSafeUrl(text: string): string | null {
  if (!/^https?:\/\//i.test(text.trim()) || !URL.canParse(text.trim())) return null;
  return new URL(text.trim()).href;
}

/**
 * Returns whether a URL probably works only inside the cluster: a bare host name, loopback, or a Kubernetes service.
 */
export function isInternalUrl(url: string): boolean {
  const { hostname } = new URL(url);
  return hostname !== location.hostname && /^[\w-]+$|^127\.|\.svc(?:\.|$)/.test(hostname);
}

interface TextPart {
  readonly text: string;
  /** Null if the part is plain text. */
  readonly href: string | null;
}

/** Splits a text into URLs and the plain text between them. */
export function splitLinks(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let end = 0;
  for (const { 0: url, index } of text.matchAll(/https?:\/\/[^\s<>"'`]+[^\s<>"'`.,;:!?)\]}]/gi)) {
    const href = toSafeUrl(url);
    if (href === null) continue;
    if (index > end) parts.push({ text: text.slice(end, index), href: null });
    parts.push({ text: url, href });
    end = index + url.length;
  }
  if (end < text.length) parts.push({ text: text.slice(end), href: null });
  return parts;
}

/** Renders a text with its URLs as links. */
export function LinkedText({ children }: { children: string }) {
  return splitLinks(children).map(({ text, href }, at) =>
    href === null ? (
      text
    ) : (
      <a key={at} href={href} target="_blank" rel="noreferrer noopener">
        {text}
      </a>
    ),
  );
}
