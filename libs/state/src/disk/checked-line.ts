import { crc32 } from 'node:zlib';

/** JSON with its checksum, without line breaks. */
export function checkedLine(value: unknown): string {
  const json = JSON.stringify(value);
  return `${crc32(json)} ${json}`;
}

/** Undefined if the line is damaged. */
export function readCheckedLine(line: string): unknown {
  const jsonAt = line.indexOf(' ') + 1;
  const json = line.slice(jsonAt);
  return jsonAt === 0 || Number(line.slice(0, jsonAt)) !== crc32(json) ? undefined : JSON.parse(json);
}
