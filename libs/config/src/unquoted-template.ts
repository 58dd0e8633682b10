/** Names that only templates of Helm contain. */
const HELM = /\.(?:Values|Release|Chart|Capabilities|Files)\b|\b(?:toYaml|n?indent|include|tpl|required)\b/;

/** What to write instead of `{{ … }}` outside of quotes, which YAML reads as a map. */
export function quoteTemplate(text: string): string {
  if (HELM.test(text)) return UNRENDERED_HELM;
  const quoteMark = text.includes("'") ? '"' : "'";
  const isShort = text.length <= 80 && !text.includes(quoteMark) && !text.includes('\n');
  return `put a text that begins with {{ in quotes${isShort ? `: ${quoteMark}${text}${quoteMark}` : ''}`;
}

export const UNRENDERED_HELM = 'this is a template for Helm: render it first, with "helm template"';
export const UNRENDERED_JINJA = 'this is a template for Jinja: render it first, for example with Ansible';
