import { QueryClient } from '@tanstack/react-query';
import type { Rule, RuleGroup } from '@tocsin/api/rules';
import { describe, expect, it } from 'vitest';
import { listRuleEntries } from './rules';
import { rulesQuery } from './rules.api';

describe('rulesQuery', () => {
  it('keeps one object per group after a refresh', async () => {
    const queryClient = new QueryClient();
    const refresh = (lastEvaluation: string) => {
      const rules = ['a', 'b'].map((id) => ({ id, lastEvaluation, health: 'ok' }) as Rule);
      const group = { id: 'g', rules } as unknown as RuleGroup;
      return queryClient.fetchQuery({ ...rulesQuery, queryFn: async () => listRuleEntries([group]) });
    };
    await refresh('1');
    await refresh('2');
    const [first, second] = queryClient.getQueryData(rulesQuery.queryKey) ?? [];
    expect(first?.rule.lastEvaluation).toBe('2');
    expect(first?.group).toBe(second?.group);
    queryClient.clear();
  });
});
