import { copyFileSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { labelHash } from '@tocsin/labels/label-hash';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { buildRouteTree, groupId } from '../../routing/route';
import { DiskNotificationLog } from '../../storage/notifications/disk-notification-log.store';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import type { RowWriteResult } from '../../storage/shared-rows/row-store';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Silence, StoredSilence } from '../../suppression/silences/silence';
import type { SilenceStore, SilenceWrite } from '../../suppression/silences/silence-store';
import { aRoute } from '../../app/testing/a-config';
import { ImportAlertmanagerService } from './import-alertmanager.service';
import { ImportWriterService } from './import-writer.service';

/** A few seconds after the files in testdata were written. */
const startMs = Date.parse('2026-11-21T09:34:00Z');

/** The routes of the Alertmanager that wrote the files, except the one with a matcher for `env`. */
const tree = buildRouteTree(
  aRoute({
    receiver: 'team',
    groupBy: ['alertname'],
    children: [
      aRoute({ matchers: critical(), receiver: 'pager', groupBy: ['alertname', 'job'], continue: true }),
      aRoute({ matchers: critical(), receiver: 'team', groupBy: ['alertname'] }),
    ],
  }),
);
const integrations = ['team/webhook/0', 'pager/webhook/0', 'pager/webhook/1'];

describe('ImportAlertmanagerService', () => {
  let folder: string;
  let clock: FakeClock;
  let store: MemoryStore;
  let silences: FakeSilences;
  let events: TimelineEvent[];
  let lines: { level: string; message: string; fields: unknown }[];

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'tocsin-import-'));
    clock = new FakeClock(startMs);
    store = new MemoryStore();
    silences = new FakeSilences();
    events = [];
    lines = [];
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  function records(): DiskNotificationLog {
    const flushQueue = new DiskDueQueue({ queue: 'groups', store, clock });
    const deliveryQueue = new DiskDueQueue({ queue: 'deliveries', store, clock });
    return new DiskNotificationLog({ store, clock, flushQueue, deliveryQueue, position: () => 0 });
  }

  async function start(isUnused = true): Promise<void> {
    const log = logInto(lines);
    const registry = { byKey: (key: string) => (integrations.includes(key) ? {} : undefined) };
    const active = { config: { routes: tree }, integrations: registry } as never;
    const service = new ImportAlertmanagerService(
      { storagePath: folder },
      { backend: { kind: 'embedded', store, clock }, log } as never,
      { alertStore: { alerts: { size: isUnused ? 0 : 1 } }, silences: { size: 0 } } as never,
      new ImportWriterService(silences, records(), active, clock, log),
      { hasPeers: false } as never,
      { start: async () => {} } as never,
      { record: (event) => events.push(event) },
    );
    await service.run();
  }

  function addFile(name: 'silences' | 'nflog'): void {
    copyFileSync(fileURLToPath(new URL(`testdata/alertmanager-0.25.${name}`, import.meta.url)), join(folder, name));
  }

  async function recordsOf(route: { id: string }, labels: Record<string, string>) {
    const id = groupId(route, labels);
    return (await records().load([id])).records.get(id)!.byIntegration;
  }

  it('imports silences and the notification log, and reports the import', async () => {
    addFile('silences');
    addFile('nflog');
    await start();

    expect([...silences.kept.values()].map(({ comment }) => comment).sort()).toEqual([
      'ended early',
      'naïve, two\nlines',
      'pending',
      'planned work',
    ]);
    const hash = (instance: string) =>
      labelHash({ alertname: 'NodeDown', severity: 'critical', job: 'node', instance });
    const [pager, team] = tree.root.children;
    const lastNotified = { hashing: 'xxhash', firing: [hash('a')], resolved: [hash('b')] };
    const ofPager = await recordsOf(pager!, { alertname: 'NodeDown', job: 'node' });
    expect(ofPager.get('pager/webhook/0')?.lastNotified).toMatchObject(lastNotified);
    expect(ofPager.get('pager/webhook/1')?.lastNotified).toMatchObject({
      firing: [hash('a'), hash('b')],
      resolved: [],
    });
    expect((await recordsOf(team!, { alertname: 'NodeDown' })).get('team/webhook/0')?.lastNotified).toMatchObject(
      lastNotified,
    );
    expect((await recordsOf(tree.root, { alertname: 'Dropped' })).get('team/webhook/0')?.lastNotified?.firing).toEqual(
      [],
    );

    const counts = { silences: 4, notifications: 4, known: 0, expired: 0, unmapped: 1 };
    expect(lines).toContainEqual({
      level: 'info',
      message: 'Imported from Alertmanager',
      fields: { directory: folder, ...counts, unreadable: 0 },
    });
    expect(lines).toContainEqual({
      level: 'info',
      message: 'Notification log entry of Alertmanager has no matching group',
      fields: { integration: 'team/webhook/0', groupKey: expect.stringContaining('{}/{env=~') as string },
    });
    expect(events).toEqual([
      {
        atMs: startMs,
        kind: 'system',
        message:
          'Imported from Alertmanager: 4 silences, 4 notification log entries; 0 unreadable, 1 without a matching group',
        detail: { ...counts, faults: [] },
      },
    ]);
  });

  it('imports only once', async () => {
    addFile('silences');
    await start();
    silences = new FakeSilences();
    addFile('nflog');
    await start();
    expect(silences.kept.size).toBe(0);
    expect(events).toHaveLength(1);
  });

  it('continues after an interruption, without duplicates', async () => {
    addFile('silences');
    addFile('nflog');
    silences.failAfter = 0;
    await start();
    expect(lines.map(({ level }) => level)).toContain('warn');
    expect(events).toEqual([]);
    silences.failAfter = Infinity;
    await start(false);
    expect(silences.kept.size).toBe(4);
    expect(events[0]?.detail).toMatchObject({ silences: 4, notifications: 4, known: 0 });
  });

  it('does not overwrite silences and records of another instance', async () => {
    addFile('silences');
    addFile('nflog');
    silences.onWrite = () => silences.put('50f32f0a-2621-43b7-9a6b-0a36ca0071be', 'theirs');
    const [pager] = tree.root.children;
    const id = groupId(pager!, { alertname: 'NodeDown', job: 'node' });
    const record = { ...NO_RECORD, sequence: 7 };
    await records().write([
      {
        groupId: id,
        fence: null,
        changes: [{ integration: 'pager/webhook/0', expectedRevision: 0, record }],
        arms: [],
      },
    ]);
    await start();
    expect(silences.kept.get('50f32f0a-2621-43b7-9a6b-0a36ca0071be')?.comment).toBe('theirs');
    expect((await records().load([id])).records.get(id)?.byIntegration.get('pager/webhook/0')?.sequence).toBe(7);
    expect(events[0]?.detail).toMatchObject({ silences: 3, notifications: 2, known: 3 });
  });

  it('imports nothing if there are alerts or silences already', async () => {
    addFile('silences');
    await start(false);
    await start(true);
    expect(silences.kept.size).toBe(0);
    expect(lines).toEqual([
      {
        level: 'warn',
        message: 'Alertmanager files not imported: there are alerts or silences already',
        fields: { directory: folder },
      },
    ]);
  });

  it('imports files that appear before a later start', async () => {
    await start();
    expect(lines).toEqual([]);
    addFile('silences');
    await start();
    expect(silences.kept.size).toBe(4);
  });

  it('imports the readable entries of corrupt files', async () => {
    addFile('silences');
    truncateSync(join(folder, 'silences'), 300);
    writeFileSync(join(folder, 'nflog'), 'rubbish');
    await start();
    expect(silences.kept.size).toBe(2);
    expect(lines.filter(({ level }) => level === 'warn').map(({ fields }) => fields)).toEqual([
      { directory: folder, fault: 'silences: entry 3: the file is truncated' },
      { directory: folder, fault: 'nflog: entry 1: the file is truncated' },
    ]);
    expect(events[0]?.detail).toMatchObject({ silences: 2, faults: [expect.any(String), expect.any(String)] });
  });

  it('retries at the next start if a file could not be opened', async () => {
    mkdirSync(join(folder, 'silences'));
    await start();
    expect(lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
    rmSync(join(folder, 'silences'), { recursive: true });
    addFile('silences');
    await start();
    expect(silences.kept.size).toBe(4);
  });

  it('skips entries that Alertmanager would have deleted', async () => {
    addFile('silences');
    addFile('nflog');
    clock.set(startMs + 6 * 24 * 3_600_000);
    await start();
    expect([...silences.kept.values()].map(({ comment }) => comment)).not.toContain('ended early');
    expect(events[0]?.detail).toMatchObject({ silences: 3, notifications: 0, expired: 6 });
  });

  it('deletes records of groups without alerts when Alertmanager would', async () => {
    addFile('nflog');
    await start();
    clock.set(startMs + 8 * 3_600_000);
    expect(await recordsOf(tree.root, { alertname: 'Dropped' })).toEqual(new Map());
  });
});

class FakeSilences implements SilenceStore {
  readonly kept = new Map<string, StoredSilence>();
  failAfter = Infinity;
  onWrite = () => {};

  put(id: string, comment: string): void {
    this.kept.set(id, { id, comment, version: 1 } as StoredSilence);
  }

  async write(writes: readonly SilenceWrite[]): Promise<RowWriteResult> {
    this.onWrite();
    if (this.kept.size >= this.failAfter) throw new Error('the store is unavailable');
    const stored: Silence[] = writes.flatMap((write) => (write.kind === 'store' ? write.row : []));
    if (stored.some(({ id }) => this.kept.has(id))) return 'conflict';
    for (const silence of stored) this.kept.set(silence.id, { ...silence, version: 1 });
    return 'written';
  }

  get(id: string): StoredSilence | undefined {
    return this.kept.get(id);
  }

  values(): IterableIterator<StoredSilence> {
    return this.kept.values();
  }

  get size(): number {
    return this.kept.size;
  }

  onChange(): void {}
}

function critical() {
  const parsed = parseMatchers('severity="critical"', 'utf8');
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.matchers;
}

function logInto(lines: { level: string; message: string; fields: unknown }[]): Log {
  return {
    ...nullLog,
    info: (message, fields) => lines.push({ level: 'info', message, fields }),
    warn: (message, fields) => lines.push({ level: 'warn', message, fields }),
  };
}
