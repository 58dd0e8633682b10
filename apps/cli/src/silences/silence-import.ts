import type { Silence } from '@tocsin/api/silences';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { callNotifier } from '../client/call-api';
import { forEachId } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { inputName, parseJson, readInput } from '../command-line/read-input';
import { postableSilence, postSilence } from './silences';

/** Updates the silences that the server has, and creates the others. Source: `amtool silence import`. */
export const importSilences: RunCommand = async (flags, files, console) => {
  const silences = new Map((await Promise.all(files.map(silencesIn))).flat().map((silence) => [silence.id, silence]));
  const existing = await callNotifier<Silence[]>(flags, { method: 'GET', path: '/api/v2/silences' });
  const known = new Set(existing.map(({ id }) => id));
  return forEachId([...silences.keys()], console, async (id) => {
    const { id: _, ...created } = postableSilence(silences.get(id)!);
    console.out(`${await postSilence(flags, known.has(id) ? { ...created, id } : created, console)}\n`);
  });
};

async function silencesIn(file: string): Promise<readonly Silence[]> {
  const text = await readInput(file).catch((error: unknown) => {
    throw new UsageError(`cannot read ${file}: ${fileReason(error)}`);
  });
  const silences = parseJson(text);
  if (Array.isArray(silences) && silences.every(hasId)) return silences;
  throw new UsageError(`${inputName(file)}: expected the output of 'tocsin silence query --output=json'`);
}

/** The server checks the other fields. */
function hasId(value: unknown): value is Silence {
  return typeof value === 'object' && value !== null && 'id' in value && typeof value.id === 'string';
}
