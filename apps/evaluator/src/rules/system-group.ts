import { toGroupId } from './rule-group';

/** The file name of the system alerts, as shown in the API and in the `rule_group` label. */
export const SYSTEM_FILE = 'built-in';

export const SYSTEM_GROUP_NAME = 'tocsin';

export const SYSTEM_GROUP_ID = toGroupId(SYSTEM_FILE, SYSTEM_GROUP_NAME);
