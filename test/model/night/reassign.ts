import { type ReassignmentsParts, ReassignmentsService } from '@tocsin/notifier/on-call/reassignments.service';

/** Reassigns all firing alerts of a group, even silenced ones. Returns a string if that was rejected. */
export async function reassignGroup(
  parts: Omit<ReassignmentsParts, 'areSuppressed'>,
  groupId: string,
  to: string,
): Promise<object | string> {
  const service = new ReassignmentsService({ ...parts, areSuppressed: () => false });
  const result = await service.reassign(groupId, { by: 'dave', to, note: '', alerts: null });
  return result.kind === 'reassigned' ? result : result.kind;
}
