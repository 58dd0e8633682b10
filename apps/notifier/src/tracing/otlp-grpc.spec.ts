import { utimesSync } from 'node:fs';
import { settle } from '@tocsin/common/testing/fake-clock';
import { machineClock } from '@tocsin/common/time/clock';
import { NO_TLS_CONFIG } from '@tocsin/http/client/http-config';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { TracingConfig } from './tracing.schema';
import { OtlpGrpcTransport } from './otlp-transport.client';
import { OtlpSink } from './testing/otlp-sink';

let sink: OtlpSink;
let transport: OtlpGrpcTransport;
const NEVER = new AbortController().signal;

afterEach(async () => {
  await transport.close();
  await sink.stop();
});

function open(config: Partial<TracingConfig> = {}): void {
  const { endpoint } = sink;
  const base = {
    clientType: 'grpc',
    samplingFraction: 1,
    insecure: true,
    tls: null,
    gzip: false,
    timeoutMs: 60_000,
    path: '',
  } as const;
  transport = new OtlpGrpcTransport(
    { ...base, endpoint, headers: {}, ...config },
    { userAgent: 'x', clock: machineClock },
  );
}

const send = (signal = NEVER) => transport.send(new Uint8Array(), signal);
const sent = { kind: 'sent' };

describe('OtlpGrpcTransport', () => {
  it('uses one connection for all calls', async () => {
    const warned = vi.fn();
    process.on('warning', warned);
    sink = await OtlpSink.grpc();
    open();
    for (let call = 0; call < 20; call++) expect(await send()).toEqual(sent);
    await settle();
    process.off('warning', warned);
    expect(sink.connections).toBe(1);
    expect(warned).not.toHaveBeenCalled();
  });

  it('reconnects after the connection was closed', async () => {
    sink = await OtlpSink.grpc();
    open();
    await send();
    sink.drop();
    await expect.poll(send).toEqual(sent);
  });

  it('reconnects when certificates have changed', async () => {
    const authority = new TestAuthority();
    sink = await OtlpSink.grpc({ ...authority.issue('here', 'IP:127.0.0.1'), ca: authority.ca });
    const { certFile, keyFile } = authority.issue('client', 'DNS:client.test');
    open({ insecure: false, tls: { ...NO_TLS_CONFIG, caFile: authority.caFile, certFile, keyFile } });
    await send();
    expect(await send()).toEqual(sent);
    expect(sink.connected).toBe(1);
    utimesSync(certFile, 1, 1);
    expect(await send()).toEqual(sent);
    expect(sink.connected).toBe(2);
    authority.remove();
  });

  it('returns an error message unchanged if it is not percent-encoded', async () => {
    sink = await OtlpSink.grpc();
    sink.message = '100% wrong';
    sink.answers.push(7);
    open();
    expect(await send()).toEqual({ kind: 'failed', reason: 'gRPC status 7: 100% wrong', isRetryable: false });
  });

  it('reports the HTTP status of a server that does not support gRPC', async () => {
    sink = await OtlpSink.grpc();
    sink.answers.push('plain');
    open();
    expect(await send()).toMatchObject({ kind: 'failed', reason: 'no gRPC status, HTTP status 404' });
  });

  it('does not send a call that is already aborted', async () => {
    sink = await OtlpSink.grpc();
    open();
    expect(await send(AbortSignal.abort())).toMatchObject({ kind: 'failed', reason: 'aborted' });
    expect(sink.exports).toEqual([]);
  });

  it('fails without throwing if the endpoint is invalid', async () => {
    sink = await OtlpSink.grpc();
    open({ endpoint: 'a b:c' });
    expect(await send()).toMatchObject({ kind: 'failed', reason: 'Invalid URL' });
  });
});
