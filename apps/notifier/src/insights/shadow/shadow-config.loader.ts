import { HIDDEN } from '@tocsin/config/secret';
import { toFailure } from '@tocsin/go/failure';
import type { ConfigSource, LoadResult } from '../../config/config-source.service';
import { type ConfigOptions, readConfig } from '../../config/config.loader';
import type { NotifierConfig } from '../../config/notifier-config';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { describeIntegration, type IntegrationConfig } from '../../receivers/integration-kinds';
import type { Integration, Notification } from '../../receivers/integration';
import { repairReportedConfig } from './repair-reported-config';

type NotificationListener = (integration: Pick<Integration, 'kind' | 'key'>, notification: Notification) => void;

/** The configuration of a shadow until Alertmanager has one that Tocsin accepts. It notifies no one. */
const EMPTY_CONFIG = 'route: { receiver: none }\nreceivers: [{ name: none }]';

/**
 * Provides a shadow's configuration, with integrations that send nothing.
 *
 * It replaces the usual `ConfigSource`, which is the only code that loads senders, reads their secret files, and starts
 * the tracer (ADR 43).
 */
export class ShadowConfigSource implements ConfigSource {
  /** Why the last load failed, or null if it succeeded. */
  rejection: string | null = null;
  private isStarting = true;
  private listener: NotificationListener = () => undefined;

  constructor(
    /** The configuration that Alertmanager reported last. The next load reads it. */
    public reportedText: string,
    /** The source that reads `--config.file` instead. Null if that flag isn't set. */
    private readonly file: Pick<ConfigSource, 'load'> | null,
    private readonly options: Pick<ConfigOptions, 'matcherMode'>,
  ) {}

  get hasFile(): boolean {
    return this.file !== null;
  }

  /** Sets the function that is called with each notification that Tocsin would have sent. */
  onNotification(listener: NotificationListener): void {
    this.listener = listener;
  }

  /**
   * Loads the configuration, and sets `rejection`. If Tocsin rejects Alertmanager's at the start, it returns an empty
   * one, so that the shadow can run and report the difference.
   */
  async load(): Promise<LoadResult> {
    const loaded = await (this.file?.load() ?? this.loadText(repairReportedConfig(this.reportedText)));
    this.rejection = loaded.ok ? null : loaded.error;
    const needsEmptyConfig = !loaded.ok && this.isStarting && !this.hasFile;
    this.isStarting = false;
    return needsEmptyConfig ? this.loadText(EMPTY_CONFIG) : loaded;
  }

  async buildIntegrations({ receivers }: NotifierConfig): Promise<IntegrationRegistry> {
    const standIns = receivers.flatMap(({ name, integrations }) =>
      integrations.map((configured) => this.createStandIn(name, configured)),
    );
    return new IntegrationRegistry(standIns);
  }

  private async loadText(text: string): Promise<LoadResult> {
    const loaded = await readConfig(text, '/', { matcherMode: this.options.matcherMode });
    // Lint warnings would be about hidden secrets, and about files that only Alertmanager's machine has.
    if (loaded.ok) return { ok: true, config: { ...loaded.config, lint: [] } };
    // An error is logged and stored, and may quote a webhook URL, which Alertmanager 0.25 doesn't hide.
    const reasons = loaded.findings.map(({ message }) => message.replace(/\b\w+:\/\/\S+/g, HIDDEN));
    return toFailure(`Tocsin rejects Alertmanager's configuration: ${reasons.join('; ')}`);
  }

  private createStandIn(receiver: string, configured: IntegrationConfig): Integration {
    const described = describeIntegration(receiver, configured);
    return {
      ...described,
      isShadow: true,
      notify: async (notification) => {
        this.listener(described, notification);
        return { kind: 'delivered' };
      },
      close: async () => {},
    };
  }
}
