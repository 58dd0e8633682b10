import type { Integration } from '../notifications/integration';

/** The integrations of a configuration. */
export class IntegrationRegistry {
  private readonly integrationsByKey: ReadonlyMap<string, Integration>;
  private readonly integrationsByReceiver: ReadonlyMap<string, readonly Integration[]>;

  constructor(
    private readonly integrations: readonly Integration[],
    /** Error messages by key, for configured integrations that could not be built. No route uses them. */
    private readonly unusable: ReadonlyMap<string, string> = new Map(),
  ) {
    this.integrationsByKey = new Map(integrations.map((integration) => [integration.key, integration]));
    this.integrationsByReceiver = Map.groupBy(integrations, ({ receiver }) => receiver);
  }

  all(): readonly Integration[] {
    return this.integrations;
  }

  byKey(key: string): Integration | undefined {
    return this.integrationsByKey.get(key);
  }

  /** Why a configured integration could not be built; null: it was built, or is not configured. */
  buildError(key: string): string | null {
    return this.unusable.get(key) ?? null;
  }

  ofReceiver(name: string): readonly Integration[] {
    return this.integrationsByReceiver.get(name) ?? [];
  }

  /** Closes all connections, after the notifications that are being sent. */
  async close(): Promise<void> {
    await Promise.all(this.integrations.map((integration) => integration.close()));
  }
}
