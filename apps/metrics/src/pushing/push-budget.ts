// Limits the heap that pushed groups take, which the limits of the series store don't cover (ADR 61).
import { getOrAdd } from '@tocsin/common/collections';
import { estimateTextBytes, truncateRunes } from '@tocsin/common/text';
import { quote } from '@tocsin/go/text/quote';
import type { Labels } from '@tocsin/labels/label-set';
import { listFamilies, type PushedGroup, RETENTION_LABEL } from './pushed-group';

// The measured bytes of each part of a group besides its characters, including its index entries.
const GROUP_BYTES = 500;
/** Enough for a name that no other group has, which needs its own entries in the index. */
const FAMILY_BYTES = 1_200;
const METRIC_BYTES = 300;
const LABEL_BYTES = 100;
const POINT_BYTES = 150;

/** A text is in the parsed group, in its stored form and, except for help, in the ID of a metric. */
const TEXT_COPIES = 3;

/** A job gets new groups while it uses less than this multiple of the free budget, so one job stops at four fifths. */
const JOB_FACTOR = 4;

const MAX_SHOWN_JOB_LENGTH = 100;

/** Returns the estimated heap of a pushed group, or 0 for undefined. */
function estimateGroupBytes(group: PushedGroup | undefined): number {
  if (group === undefined) return 0;
  const groupLabelBytes = estimateLabelBytes(group.labels);
  let bytes = GROUP_BYTES;
  for (const { name, help, metrics } of listFamilies(group)) {
    const nameBytes = estimateTextBytes(name);
    bytes += FAMILY_BYTES + (TEXT_COPIES - 1) * (nameBytes + estimateTextBytes(help));
    for (const metric of metrics) {
      bytes += METRIC_BYTES + nameBytes + groupLabelBytes + estimateLabelBytes(metric.labels);
      if ('points' in metric) bytes += POINT_BYTES * metric.points.length;
    }
  }
  return bytes;
}

function estimateLabelBytes(labels: Labels): number {
  let bytes = 0;
  for (const name in labels)
    bytes += LABEL_BYTES + TEXT_COPIES * (estimateTextBytes(name) + estimateTextBytes(labels[name]!));
  return bytes;
}

/** Counts the memory of the pushed groups, and decides whether a push fits. */
export class PushBudget {
  private usedBytes = 0;
  private readonly groupsById = new Map<string, { readonly job: string; readonly bytes: number }>();
  /** Has no entry for a job without groups. */
  private readonly usageByJob = new Map<string, { groups: number; bytes: number }>();

  constructor(private readonly maxBytes: number) {}

  /**
   * Counts `group` in place of its previous version if it fits, and returns whether it does. A group that doesn't grow
   * always fits, because its job would otherwise look dead.
   */
  tryReserve(id: string, group: PushedGroup): boolean {
    const before = this.groupsById.get(id);
    const bytes = estimateGroupBytes(group);
    const addedBytes = bytes - (before?.bytes ?? 0);
    const freeBytes = this.maxBytes - this.usedBytes - addedBytes;
    if (addedBytes > 0 && freeBytes < 0) return false;
    const jobBytes = this.usageByJob.get(getJob(group))?.bytes ?? 0;
    if (before === undefined && jobBytes > JOB_FACTOR * freeBytes) return false;
    this.set(id, group, bytes);
    return true;
  }

  /** Counts `group` in place of its previous version, whether or not it fits. Undefined stands for a deleted group. */
  set(id: string, group: PushedGroup | undefined, bytes = estimateGroupBytes(group)): void {
    const before = this.groupsById.get(id);
    if (before !== undefined) this.add(before.job, -1, -before.bytes);
    this.groupsById.delete(id);
    if (group === undefined) return;
    this.groupsById.set(id, { job: getJob(group), bytes });
    this.add(getJob(group), 1, bytes);
  }

  /** Returns the error for a push that doesn't fit. It names the job with the most groups, which is the usual cause. */
  describeShortage(): string {
    let most = { job: '', groups: 0 };
    for (const [job, { groups }] of this.usageByJob) if (groups > most.groups) most = { job, groups };
    const problem = 'this push does not fit into the memory for pushed metrics';
    if (most.groups <= 1) return `${problem}; push fewer series, delete old groups, or give Tocsin more memory`;
    const job = quote(truncateRunes(most.job, MAX_SHOWN_JOB_LENGTH));
    return (
      `${problem}, and the job ${job} has the most groups (${most.groups} of ${this.groupsById.size}); ` +
      `delete old groups, and push each run to the same group or add the grouping label ${RETENTION_LABEL}`
    );
  }

  private add(job: string, groups: number, bytes: number): void {
    const usage = getOrAdd(this.usageByJob, job, () => ({ groups: 0, bytes: 0 }));
    usage.groups += groups;
    usage.bytes += bytes;
    this.usedBytes += bytes;
    if (usage.groups === 0) this.usageByJob.delete(job);
  }
}

function getJob({ labels }: PushedGroup): string {
  return labels['job'] ?? '';
}
