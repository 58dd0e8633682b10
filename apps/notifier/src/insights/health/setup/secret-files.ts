import { getOrAdd } from '@tocsin/common/collections';
import { listHttpFiles, listTlsFiles } from '@tocsin/http/client/http-config';
import type { NotifierConfig } from '../../../config/notifier-config';
import { listUsedReceivers } from '../../../config/used-receivers';
import type { IntegrationConfig } from '../../../receivers/integration-kinds';
import type { EmailConfig } from '../../../receivers/integrations/email/email.schema';

/** A file that notifications can't be sent without. */
export interface SecretFile {
  readonly path: string;
  /** The names of the receivers that need it. */
  readonly receivers: readonly string[];
}

/** Returns the secret files of the receivers in use, each once. */
export function listSecretFiles(config: NotifierConfig): SecretFile[] {
  const used = listUsedReceivers(config);
  const receiversByPath = new Map<string, string[]>();
  for (const { name, integrations } of config.receivers) {
    if (!used.has(name)) continue;
    for (const path of new Set(integrations.flatMap(listFiles))) getOrAdd(receiversByPath, path, () => []).push(name);
  }
  return Array.from(receiversByPath, ([path, receivers]) => ({ path, receivers }));
}

function listFiles({ kind, config }: IntegrationConfig): string[] {
  if (kind === 'email') return listEmailFiles(config);
  // `loadSetting` relies on the same naming, so this also covers new kinds of integrations.
  const ownFiles = Object.entries(config).flatMap(([name, value]) => {
    return name.endsWith('File') && typeof value === 'string' && value !== '' ? [value] : [];
  });
  const signingFiles = kind === 'webhook' ? (config.signing?.secretFiles ?? []) : [];
  return [...ownFiles, ...signingFiles, ...listHttpFiles(config.httpConfig)];
}

/** Leaves out a password that is inherited from `global` but never sent. */
function listEmailFiles({ oauth2, authUsername, authPasswordFile, authSecretFile, tls }: EmailConfig): string[] {
  const passwordFiles = authUsername === '' ? [] : [authPasswordFile, authSecretFile].filter((file) => file !== '');
  return [...(oauth2 === null ? passwordFiles : listHttpFiles(oauth2)), ...listTlsFiles(tls)];
}
