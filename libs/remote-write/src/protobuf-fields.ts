/** Encodes a double field. `tag` is `field number * 8 + wire type`, and must fit in one byte. */
export function encodeDoubleField(tag: number, value: number): Uint8Array {
  const bytes = Buffer.alloc(9, tag);
  bytes.writeDoubleLE(value, 1);
  return bytes;
}

/** Encodes a length-delimited field: bytes, a string, or a message. */
export function encodeBytesField(tag: number, content: Uint8Array): Uint8Array {
  return Buffer.concat([encodeIntegerField(tag, content.length), content]);
}

/** Encodes a varint field with a non-negative integer. */
export function encodeIntegerField(tag: number, value: number): Uint8Array {
  return Uint8Array.from([...encodeVarint(tag), ...encodeVarint(value)]);
}

function encodeVarint(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  return [...bytes, rest];
}
