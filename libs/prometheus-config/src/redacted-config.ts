import { runToCompletion } from '@tocsin/common/time/slices';
import { walkScalars } from '@tocsin/config/find-placeholders';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { HIDDEN, hideUrlSecrets, isSecretName } from '@tocsin/config/secret';
import { parseDocuments } from '@tocsin/config/yaml-documents';
import { visit } from 'yaml';
import { prometheusConfig } from './prometheus-config.schema';

/**
 * Returns the configuration for the status API, with secrets replaced by `<secret>` and comments removed, as in
 * Prometheus.
 */
export function redactConfig(text: string): string {
  // The same options as `parseYaml`.
  const [document] = runToCompletion(parseDocuments(text, { uniqueKeys: false }));
  if (document === undefined) return '';
  const shown = publicOffsets(text);
  // A commented-out setting may contain a secret.
  document.comment = document.commentBefore = null;
  visit(document, { Node: (_, node) => void (node.comment = node.commentBefore = null) });
  visit(document, {
    Scalar: (place, node) => {
      if (place === 'key' || node.value === null || node.value === '') return;
      if (!shown.has(node.range?.[0])) node.value = HIDDEN;
      else if (typeof node.value === 'string') node.value = hideUrlSecrets(node.value);
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/**
 * Returns the offsets of the values that the schema knows are not secret. Anything in an unknown section may be a
 * secret.
 */
function publicOffsets(text: string): ReadonlySet<number | undefined> {
  const parsed = parseYaml(text);
  const isPublic = new Map<number | undefined, boolean>();
  const scalars = parsed.ok ? walkScalars(prometheusConfig({}, 'scrapes'), parsed.document.root, parsed.document) : [];
  for (const { place, isSecret } of scalars) {
    const offset = place.node?.range?.[0];
    const name = place.path.findLast((step) => typeof step === 'string') ?? '';
    // A header with any name can be a credential.
    const isHeader = place.path.includes('headers') || (place.path.includes('http_headers') && name === 'values');
    // With YAML aliases, one value can appear in several places. Show it only if none of those places is a secret.
    isPublic.set(offset, isPublic.get(offset) !== false && !isSecret && !isHeader && !isSecretName(name));
  }
  return new Set([...isPublic.keys()].filter((offset) => isPublic.get(offset)));
}
