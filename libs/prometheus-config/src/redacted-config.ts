import { runAtOnce } from '@tocsin/common/time/slices';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { documentsIn } from '@tocsin/config/yaml-documents';
import { isScalar, type Node, visit } from 'yaml';

/** Settings with secret values, in any section. */
const SECRET = /(?:password|passphrase|secrets?|token|credentials|key)$/i;

/** The configuration file without secrets, for the status API. Source: Prometheus, which also writes `<secret>` and no
 *  comments. */
export function redactedConfig(text: string): string {
  // The same options as `parseYaml`.
  const [document] = runAtOnce(documentsIn(text, { uniqueKeys: false }));
  if (document === undefined) return '';
  // A commented-out setting may contain a secret.
  document.comment = document.commentBefore = null;
  visit(document, { Node: (_, node) => void (node.comment = node.commentBefore = null) });
  visit(document, {
    Pair: (_, { key, value }) => {
      if (isScalar(key) && SECRET.test(String(key.value)) && value !== null) hideAll(value as Node);
    },
    Scalar: (_, node) => {
      if (typeof node.value === 'string') node.value = hideUrlSecrets(node.value);
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

function hideAll(value: Node): void {
  visit(value, {
    Scalar: (place, node) => {
      if (place === 'key' || node.value === null || node.value === '') return;
      node.value = '<secret>';
      delete node.source;
    },
  });
}
