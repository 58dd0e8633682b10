const PAGE_BYTES = 4_096;
const LOG_HEADER = 32;
const FRAME_HEADER = 24;

/**
 * Returns whether SQLite's write-ahead log has an invalid header, or a commit after a bad checksum. A crash can only
 * leave the end of the log incomplete. SQLite itself silently ignores everything after the first bad checksum.
 *
 * Source: the section "Database File Format" of SQLite's documentation.
 */
export function isLogCorrupt(log: Buffer): boolean {
  if (log.length < LOG_HEADER) return false;
  const isLittleEndian = log.readUInt8(3) % 2 === 0;
  const word = (at: number): number => (isLittleEndian ? log.readUInt32LE(at) : log.readUInt32BE(at));
  let first = 0;
  let second = 0;
  const addToChecksum = (start: number, bytes: number): void => {
    for (let at = start; at < start + bytes; at += 8) {
      first = (first + word(at) + second) >>> 0;
      second = (second + word(at + 4) + first) >>> 0;
    }
  };
  const hasChecksum = (at: number): boolean => first === log.readUInt32BE(at) && second === log.readUInt32BE(at + 4);
  addToChecksum(0, LOG_HEADER - 8);
  if (!hasChecksum(LOG_HEADER - 8)) return true;
  let hasEnded = false;
  for (let at = LOG_HEADER; at + FRAME_HEADER + PAGE_BYTES <= log.length; at += FRAME_HEADER + PAGE_BYTES) {
    const isCommit = log.readUInt32BE(at + 4) !== 0;
    // Frames whose salt differs from the header's are left over from an earlier use of the file.
    const isCurrent = log.readBigUInt64BE(at + 8) === log.readBigUInt64BE(16);
    if (hasEnded && isCommit && isCurrent) return true;
    addToChecksum(at, 8);
    addToChecksum(at + FRAME_HEADER, PAGE_BYTES);
    hasEnded ||= !hasChecksum(at + 16);
  }
  return false;
}
