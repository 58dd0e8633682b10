import { filesInManifest } from '@tocsin/config/manifest-texts';
import type { Manifest, TextInFile } from '@tocsin/config/manifests';
import { configOfResource } from './alertmanager-config-resource';

/** The configurations for Alertmanager in a manifest for Kubernetes. */
export function configsInManifest(manifest: Manifest): TextInFile[] {
  if (manifest.kind === 'AlertmanagerConfig') return [configOfResource(manifest)];
  const isHolder = manifest.kind === 'Secret' || manifest.kind === 'ConfigMap';
  return isHolder ? filesInManifest(manifest, isConfig) : [];
}

function isConfig(key: string, text: string): boolean {
  return /^alertmanager.*\.ya?ml(?:\.gz)?$/.test(key) || /^["']?route["']?:/m.test(text);
}
