// Backs up and restores pushed metrics.
export { openPushedGroupWriters, PUSHED_GROUP_ENTRIES, readPushedGroups } from '../pushing/pushed-group-snapshot.store';
