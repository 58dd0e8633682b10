import { filesInManifest, specOfManifest } from '@tocsin/config/manifest-texts';
import type { Manifest, TextInFile } from '@tocsin/config/manifests';
import { isSeq } from 'yaml';

/** The rule files in a manifest for Kubernetes. */
export function rulesInManifest(manifest: Manifest): TextInFile[] {
  const { kind } = manifest;
  if (kind === 'PrometheusRule' || hasRules(manifest)) return [specOfManifest(manifest)];
  const isHolder = kind === 'Secret' || kind === 'ConfigMap';
  return isHolder ? filesInManifest(manifest, (_, text) => isRuleFile(text)) : [];
}

/** Other operators have resources with the same content, such as `VMRule` and `ClusterRules`. */
function hasRules({ document, place }: Manifest): boolean {
  const groups = document.at(place, 'spec', 'groups');
  if (!isSeq(groups?.node)) return false;
  return document.items(groups.node, groups.path).some((group) => isSeq(document.at(group, 'rules')?.node));
}

/** Also in JSON. */
function isRuleFile(text: string): boolean {
  return /^["']?groups["']?:/m.test(text) || /^\s*\{\s*["']?groups["']?\s*:/.test(text);
}
