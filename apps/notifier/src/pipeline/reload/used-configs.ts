import { fields, listOf, mapOf, number, optional, text } from '@tocsin/state/stored/shape';

/** What a restart with another configuration needs to know of the previous one. Contains no secrets. */
export interface UsedConfig {
  readonly hash: number;
  /** Routing tree, encoded by `encodeRoutes`. */
  readonly routes: string;
  /** `RouteTree.idByHash` without ids that are the hash. Absent: all are. */
  readonly keptIds?: Readonly<Record<string, string>>;
  /** Keys. */
  readonly integrations: readonly string[];
}

export const usedConfig = fields<UsedConfig>({
  hash: number,
  routes: text,
  keptIds: optional(mapOf(text)),
  integrations: listOf(text),
});

/** Stores which configurations the notifiers of an installation have used. */
export interface UsedConfigs {
  all(): Promise<readonly UsedConfig[]>;
  remember(config: UsedConfig): Promise<void>;
  forget(hash: number): Promise<void>;
}
