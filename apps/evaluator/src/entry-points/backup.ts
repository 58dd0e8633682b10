// Backs up and restores the states of rules.
export { createRuleStateWriters, readRuleStates, RULE_STATE_ENTRIES } from '../state/rule-state-snapshot.store';
