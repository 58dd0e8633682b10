import { writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { Body, Controller, Delete, Get, Module, NotFoundException, Param, Post } from '@nestjs/common';
import { LifecycleService } from '@tocsin/common/lifecycle/lifecycle.service';
import { nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { Clock, machineClock } from '@tocsin/common/time/clock';
import { BodyPipe } from '@tocsin/http/requests/request.pipe';
import { Open } from '@tocsin/http/server/access/access.decorator';
import { createApp } from '@tocsin/http/server/http-server';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { writeEntries } from '@tocsin/state/backup/snapshot-stream';
import { openBackend } from '@tocsin/state/instance/backend';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { StateConnection } from '../storage/connection/state-connection';
import { RowStore } from '../storage/shared-rows/row-store';
import { sharedTable } from '../storage/shared-rows/shared-table.provider';
import { type Note, NOTES } from '../storage/shared-rows/testing/notes';
import { AppModule } from './app.module';
import { createNotifierWriters } from '../admin/backup/restore-notifier.service';
import { openRestorePorts } from '../admin/backup/restore-ports.store';
import { HttpServerService } from './http-server.service';
import { DEFAULT_OPTIONS } from './testing/default-options';

abstract class NoteStore extends RowStore<Note> {}

const newNote = z.strictObject({ id: z.string(), text: z.string().default('') });

@Controller('api/tocsin/v1/notes')
class NotesController {
  constructor(
    private readonly notes: NoteStore,
    private readonly clock: Clock,
  ) {}

  @Get()
  @Open()
  @Operation({ id: 'listNotes', summary: 'Lists the IDs of all notes', response: z.array(z.string()) })
  list(): string[] {
    return Array.from(this.notes.values(), ({ id }) => id).sort();
  }

  @Post()
  @Open()
  @Operation({ id: 'createNote', summary: 'Creates a note' })
  async create(@Body(new BodyPipe(newNote)) body: z.output<typeof newNote>): Promise<void> {
    await this.notes.write([{ kind: 'store', expectedVersion: 0, row: { ...body, changedAtMs: this.clock.nowMs() } }]);
  }

  @Delete(':id')
  @Open()
  @Operation({ id: 'deleteNote', summary: 'Deletes a note', errors: { 404: 'There is no such note.' } })
  async delete(@Param('id') id: string): Promise<void> {
    if (this.notes.get(id) === undefined) throw new NotFoundException('no such note');
    await this.notes.write([{ kind: 'delete', id }]);
  }
}

@Module({ controllers: [NotesController], providers: [sharedTable(NoteStore, NOTES)] })
class NotesModule {}

/** Starts a notifier whose root module also imports `NotesModule`. */
async function start(instance: string, folder: string, redisUrl: string | null) {
  const configFile = join(folder, 'alertmanager.yml');
  writeFileSync(configFile, 'route: { receiver: team }\nreceivers: [{ name: team }]\n');
  const storagePath = join(folder, instance);
  const backend = await openBackend({ redisUrl, redisPrefix: 'notes', storagePath, clock: machineClock, log: nullLog });
  const options = { ...DEFAULT_OPTIONS, configFile, instance, backend, storagePath, redisOutageGraceMs: 1_000 };
  const root = AppModule.forRoot({ ...options, adminApi: { async *readEvaluatorState() {} } });
  const app = await createApp({ ...root, imports: [...(root.imports ?? []), NotesModule] });
  const url = `${await app.get(HttpServerService).serve(app)}/api/tocsin/v1/notes`;
  await app.get(LifecycleService).start();
  const headers = { 'content-type': 'application/json' };
  return {
    list: async () => (await fetch(url)).json(),
    create: async (id: unknown) => (await fetch(url, { method: 'POST', headers, body: JSON.stringify({ id }) })).status,
    delete: async (id: string) => (await fetch(`${url}/${encodeURIComponent(id)}`, { method: 'DELETE' })).status,
    snapshot: async () => (await fetch(new URL('/-/snapshot', url), { method: 'POST' })).bytes(),
    phase: () => app.get(StateConnection).status()?.phase,
    stop: async () => {
      await app.get(LifecycleService).stop();
      await backend.close();
    },
  };
}

const EVENTUALLY = { timeout: 60_000 };

describe('a feature that only its own module declares', () => {
  it('keeps its rows across an outage in which Redis loses its data', async () => {
    const folder = testDirectory();
    const redis = await RedisServer.start();
    onTestFinished(() => redis.stop());
    const a = await start('a', folder, redis.url);
    onTestFinished(a.stop);
    const b = await start('b', folder, redis.url);
    onTestFinished(b.stop);
    const getPhases = () => [a.phase(), b.phase()];
    const listBoth = () => Promise.all([a.list(), b.list()]);
    expect([await a.create('kept'), await a.create('to delete')]).toEqual([200, 200]);
    expect([await a.create(1), await a.delete('unknown')]).toEqual([400, 404]);
    await expect.poll(b.list, EVENTUALLY).toEqual(['kept', 'to delete']);

    // This server saves nothing, so it restarts empty.
    redis.signal('SIGKILL');
    await expect.poll(getPhases, EVENTUALLY).toEqual(['outage', 'outage']);
    expect([await a.delete('to delete'), await b.create('new\nnote')]).toEqual([200, 200]);
    await redis.restart();
    await expect.poll(getPhases, EVENTUALLY).toEqual(['shared', 'shared']);
    const expected = ['kept', 'new\nnote'];
    await expect.poll(listBoth, EVENTUALLY).toEqual([expected, expected]);
  }, 180_000);

  it('has its rows in a backup, which a command restores that knows nothing of the feature', async () => {
    const directory = testDirectory();
    const source = await start('source', directory, null);
    await source.create('odd\nid');
    writeFileSync(join(directory, 'backup'), await source.snapshot());
    await source.stop();

    const redis = await RedisServer.start();
    onTestFinished(() => redis.stop());
    const file = await open(join(directory, 'backup'));
    onTestFinished(() => file.close());
    for (const redisUrl of [null, redis.url]) {
      const name = redisUrl === null ? 'sqlite' : 'redis';
      const place = { redisUrl, redisPrefix: 'notes', storagePath: join(directory, name) };
      const backend = await openBackend({ ...place, clock: machineClock, log: nullLog });
      await writeEntries(file, createNotifierWriters(openRestorePorts(backend), machineClock.nowMs()));
      await backend.close();
      const restored = await start(name, directory, redisUrl);
      onTestFinished(restored.stop);
      expect(await restored.list()).toEqual(['odd\nid']);
    }
  });
});
