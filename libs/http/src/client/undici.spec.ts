import { describe, expect, it } from 'vitest';
import { ResponseHead } from './undici';

/** The response as the parser gets it, if it arrives in these parts. */
function received(...parts: readonly string[]): string | undefined {
  const head = new ResponseHead();
  for (const part of parts) {
    const response = head.add(Buffer.from(part, 'latin1'));
    if (response !== null) return response.toString('latin1');
  }
  return undefined;
}

const OK = 'HTTP/1.1 200 \r\n';

describe('ResponseHead', () => {
  it.each([
    [
      'interim responses',
      `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\nLink: x\n\nHTTP/1.1 204\r\n\r\n`,
      'HTTP/1.1 204 \r\n\r\n',
    ],
    ['bare line feeds', 'HTTP/1.1 200 OK\nServer: x\n\nok\n\n', `${OK}Server: x\r\n\r\nok\n\n`],
    ['a missing reason phrase', 'HTTP/1.1 200\r\n\r\n', `${OK}\r\n`],
    ['control characters', 'HTTP/1.1 200 a\u0001b\r\nServer: a\u0000b\u007f\r\n\r\n', `${OK}Server: ab\r\n\r\n`],
    ['HTTP/1.0', 'HTTP/1.0 200 OK\r\n\r\nok', 'HTTP/1.0 200 \r\n\r\nok'],
    ['invalid header names', 'HTTP/1.1 200 OK\r\nA b: c\r\n[d]: e\r\nf\r\nG : h\r\n\r\n', `${OK}G: h\r\n\r\n`],
    ['continued lines', 'HTTP/1.1 200 OK\r\nServer: a\r\n b\r\n\tc\r\n\r\n', `${OK}Server: a b c\r\n\r\n`],
    [
      'equal lengths',
      'HTTP/1.1 200 OK\r\nContent-Length: 2\r\ncontent-length: 2, 2\r\n\r\nok',
      `${OK}Content-Length: 2\r\n\r\nok`,
    ],
    [
      'different lengths, which the parser rejects',
      'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\nok',
      `${OK}Content-Length: 2\r\nContent-Length: 3\r\n\r\nok`,
    ],
    [
      'a length besides chunks',
      'HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: Chunked\r\n\r\n0\r\n\r\n',
      `${OK}Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n`,
    ],
    ['an upgrade', 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\n\r\n', 'HTTP/1.1 101 \r\nUpgrade: x\r\n\r\n'],
    ['what is not HTTP', 'SSH-2.0-OpenSSH_9.2\r\n', 'SSH-2.0-OpenSSH_9.2\r\n'],
  ])('corrects %s', (_, response, expected) => {
    expect(received(response)).toBe(expected);
  });

  it.each([
    'HTTP/1.1 200 OK\r\nServer: x\r\nContent-Length: 2\r\nDate: Mon, 21 Dec 2026 21:30:15 GMT\r\n\r\nok',
    'HTTP/1.1 202 \r\ntransfer-encoding:chunked\r\n\r\n0\r\n\r\n',
  ])('does not change %j', (response) => {
    expect(received(response)).toBe(response);
  });

  it('waits until the head is complete', () => {
    const response = 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nServer: x\r\n\r\nok';
    for (let at = 1; at < response.length - 2; at++) {
      const whole = received(response.slice(0, at), response.slice(at));
      expect(whole).toBe(`${OK}Server: x\r\n\r\nok`);
    }
    expect(received(...response.slice(0, -2))).toBe(`${OK}Server: x\r\n\r\n`);
    expect(received('HTTP/1.1 200 OK\r\nServer: x\r\n')).toBeUndefined();
  });

  it('does not collect an endless head', () => {
    const line = `X: ${'x'.repeat(65_536)}`;
    const response = received('HTTP/1.1 200 OK\r\n', ...Array.from({ length: 20 }, () => line));
    expect(response?.length).toBeLessThan(3 * line.length);
  });
});
