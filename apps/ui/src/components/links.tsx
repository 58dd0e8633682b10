/** The URL if it is http or https, else null. Labels and annotations may hold `javascript:` URLs. */
export function safeUrl(text: string): string | null {
  if (!/^https?:\/\//i.test(text.trim()) || !URL.canParse(text.trim())) return null;
  return new URL(text.trim()).href;
}

/** Whether the reader's device may not find the host of a URL: the bare name of a pod or server, or a name inside Kubernetes. */
export function isInternal(url: string): boolean {
  const { hostname } = new URL(url);
  return hostname !== location.hostname && /^[\w-]+$|^127\.|\.svc(?:\.|$)/.test(hostname);
}

/** The PromQL expression in an alert's `generatorURL`, or ''. Source: the links of Prometheus to its page `/graph`. */
export function expressionIn(generatorURL: string): string {
  const url = safeUrl(generatorURL);
  return url === null ? '' : (new URL(url).searchParams.get('g0.expr') ?? '');
}

export interface TextPart {
  readonly text: string;
  /** Null: plain text. */
  readonly href: string | null;
}

/** Splits text into links and what is between them. */
export function linkParts(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let end = 0;
  for (const { 0: url, index } of text.matchAll(/https?:\/\/[^\s<>"'`]+[^\s<>"'`.,;:!?)\]}]/gi)) {
    const href = safeUrl(url);
    if (href === null) continue;
    if (index > end) parts.push({ text: text.slice(end, index), href: null });
    parts.push({ text: url, href });
    end = index + url.length;
  }
  if (end < text.length) parts.push({ text: text.slice(end), href: null });
  return parts;
}

/** Text with clickable URLs. */
export function LinkedText({ children }: { children: string }) {
  return linkParts(children).map(({ text, href }, at) =>
    href === null ? (
      text
    ) : (
      <a key={at} href={href} target="_blank" rel="noreferrer noopener">
        {text}
      </a>
    ),
  );
}
