import { AppError } from '@tocsin/common/errors/app-error';
import type { Log } from '@tocsin/common/log/log';
import { loadConfigFile } from '../../config/config-source.service';
import type { ConfigFileOptions } from '../../config/config-file-options';
import type { AlertmanagerClient, Poll } from './alertmanager.client';
import { ShadowConfigSource } from './shadow-config.loader';
import type { FollowedAlertmanager } from './shadow-options';

/** The settings of `tocsin shadow` that a notifier doesn't have. */
interface ShadowSettings {
  /** Source: `--interval`. */
  readonly intervalMs: number;
  /** Whether to load `--config.file` instead of Alertmanager's configuration. */
  readonly hasConfigFile: boolean;
}

/** The options that turn a notifier into a shadow. */
interface ShadowOverrides {
  readonly shadow: FollowedAlertmanager;
  readonly configFile: string;
  readonly configSource: ShadowConfigSource;
  readonly readOnlyBecause: string;
  readonly isShadow: true;
  readonly hasTrends: false;
}

/**
 * Polls Alertmanager for the first time, and returns a function that creates the options of its shadow. If no replica
 * responds, it closes the client and throws an error that names their URLs.
 */
export async function connectShadow(
  client: AlertmanagerClient,
  { intervalMs, hasConfigFile }: ShadowSettings,
): Promise<(files: ConfigFileOptions, log: Log) => ShadowOverrides> {
  let firstPoll: Poll | null = await client.poll(false);
  const { snapshot, errorsByUrl } = firstPoll;
  if (snapshot === null) {
    await client.close();
    const errors = client.replicas.map(({ url }) => errorsByUrl.get(url));
    throw new AppError('shadow.unreadable', errors.join('; '));
  }
  const reportedText = snapshot.status.config;
  // The poll holds all of Alertmanager's alerts, so release it after its only use.
  const takeFirstPoll = (): Poll | null => {
    const poll = firstPoll;
    firstPoll = null;
    return poll;
  };
  return (files, log) => {
    const file = hasConfigFile ? { load: () => loadConfigFile(files.configFile, files, log) } : null;
    const config = new ShadowConfigSource(reportedText, file, files);
    return {
      shadow: { client, config, intervalMs, takeFirstPoll },
      configFile: hasConfigFile ? files.configFile : '',
      configSource: config,
      readOnlyBecause: `this is a shadow: make changes at ${client.replicas[0]?.url}`,
      isShadow: true,
      hasTrends: false,
    };
  };
}
