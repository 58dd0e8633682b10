import type { Member, MemberReport } from '@tocsin/api/health';
import type { ReloadStatus } from '@tocsin/api/reloads';
import { isRecord, parseJson } from '@tocsin/common/json';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Instance } from './instance-registry';
import type { Platform } from './platform';

/** Returns the entry of `Instance.details` with which an instance tells the others its version and last reload. */
export function encodeMemberReport(
  { hostname, build }: Pick<Platform, 'hostname' | 'build'>,
  startedAtMs: number,
  reload: ReloadStatus,
): { readonly report: string } {
  const startedAt = formatRfc3339Millis(startedAtMs);
  const report: MemberReport = { hostname, version: build.version, startedAt, reload };
  return { report: JSON.stringify(report) };
}

/** Describes an instance for the health API. `report` is absent if it can't be read. */
export function toMember({ name, address, details }: Instance, role: Member['role'], isSelf = false): Member {
  const member = { name, role, address, isSelf };
  const report = parseJson(details?.['report'] ?? '');
  return isMemberReport(report) ? { ...member, report } : member;
}

function isMemberReport(value: unknown): value is MemberReport {
  return isRecord(value) && isRecord(value['reload']);
}
