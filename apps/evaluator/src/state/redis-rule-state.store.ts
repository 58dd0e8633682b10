import { chunk } from '@tocsin/common/collections';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisConnection } from '@tocsin/state/redis/redis-connection';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import loadRuleStateText from './commands/loadRuleState-1.lua';
import saveRuleStateText from './commands/saveRuleState-1.lua';
import {
  GROUP_RETENTION_MS,
  type GroupChange,
  type LoadedGroup,
  type RuleStateStore,
  type StoredGroupSummary,
} from './rule-state.store';

const loadRuleState = createLuaCommand('loadRuleState-1', loadRuleStateText);
const saveRuleState = createLuaCommand('saveRuleState-1', saveRuleStateText);

/** Reply of saveRuleState-1 if the stored state is not older. */
const OUTDATED = -1;

const RULE_FIELD = 'rule:';

/** Rule states in Redis, one hash for each rule group. */
export class RedisRuleStateStore implements RuleStateStore {
  constructor(
    private readonly redis: RedisConnection,
    private readonly keys: RedisKeys,
  ) {}

  async load(groupId: string, knownTimeMs: number | null): Promise<LoadedGroup> {
    const reply = await runLua(this.redis.commands, loadRuleState, [this.keys.ruleState(groupId)], [knownTimeMs ?? '']);
    const fields = reply as string[];
    if (fields.length <= 1) return { kind: fields.length === 0 ? 'missing' : 'known' };
    const rules = new Map<string, string>();
    let evaluationTimeMs = 0;
    let summary = '';
    for (const [field = '', value = ''] of chunk(fields, 2)) {
      if (field === 'slot') evaluationTimeMs = Number(value);
      else if (field === 'summary') summary = value;
      else if (field.startsWith(RULE_FIELD)) rules.set(field.slice(RULE_FIELD.length), value);
    }
    return { kind: 'newer', group: { evaluationTimeMs, summary, rules } };
  }

  async summaries(groupIds: readonly string[]): Promise<(StoredGroupSummary | null)[]> {
    const { commands } = this.redis;
    // ioredis sends these commands in one batch.
    const summaries = groupIds.map(async (groupId) => {
      const [slot, summary] = await commands.hmget(this.keys.ruleState(groupId), 'slot', 'summary');
      return slot == null ? null : { evaluationTimeMs: Number(slot), summary: summary ?? '' };
    });
    return Promise.all(summaries);
  }

  async save(
    groupId: string,
    { evaluationTimeMs, summary, written, removed }: GroupChange,
  ): Promise<'saved' | 'outdated'> {
    const rules = Array.from(written, ([id, state]) => [RULE_FIELD + id, state]).flat();
    const gone = removed.map((id) => RULE_FIELD + id);
    const args = [evaluationTimeMs, summary, GROUP_RETENTION_MS, gone.length, ...gone, ...rules];
    const code = await runLua(this.redis.commands, saveRuleState, [this.keys.ruleState(groupId)], args);
    return code === OUTDATED ? 'outdated' : 'saved';
  }

  async remove(groupId: string): Promise<void> {
    await this.redis.commands.unlink(this.keys.ruleState(groupId));
  }
}
