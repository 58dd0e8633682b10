// Loads the configuration files, and reads the schedules and addresses in them.
export { type ConfigOptions, loadConfig, loadConfigs, type LoadedConfig } from '../config/config.loader';
export type { NotifierConfig } from '../config/notifier-config';
export type { EscalationStep } from '../on-call/policies/escalation-policy';
export { findPersonOnCall, formatInZone, listShifts, type Schedule } from '../on-call/schedules/schedule';
export { findShiftIndex } from '../on-call/schedules/shift';
export { formatZonedShiftTime } from '../on-call/schedules/shift-time';
export { parseStrictAddressList } from '../receivers/integrations/email/email-addresses';
