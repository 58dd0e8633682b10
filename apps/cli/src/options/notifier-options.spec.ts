import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../testing/parse-command-line';
import { readNotifierOptions } from './notifier-options';

let warnings = '';

function notifier(...argv: string[]) {
  warnings = '';
  const console = { out: () => {}, err: (text: string) => void (warnings += text) };
  return readNotifierOptions(parseCommandLine('notifier', argv).flags, console);
}

describe('readNotifierOptions', () => {
  it('reads addresses to listen on, by default :9093', () => {
    expect(notifier().listen).toEqual([{ host: undefined, port: 9093 }]);
    expect(notifier('--web.listen-address=127.0.0.1:1', '--web.listen-address=[::1]:2').listen).toEqual([
      { host: '127.0.0.1', port: 1 },
      { host: '::1', port: 2 },
    ]);
    expect(() => notifier('--web.listen-address=nowhere')).toThrow('expected host:port or :port');
  });

  it('reads an empty route prefix as none', () => {
    expect(notifier().routePrefix).toBeUndefined();
    expect(notifier('--web.route-prefix=').routePrefix).toBeUndefined();
    expect(notifier('--web.route-prefix=/').routePrefix).toBe('/');
  });

  it("has Alertmanager's defaults", () => {
    expect(notifier()).toMatchObject({
      dataRetentionMs: 432_000_000,
      maintenanceIntervalMs: 900_000,
      maxSilences: null,
      maxSilenceBytes: null,
      logSilences: false,
      forgetIntervalMs: 1_800_000,
      perAlertnameLimit: null,
      dispatchStartDelayMs: 0,
      restartTimersOnReload: false,
      hasTrends: true,
      webTimeoutMs: null,
      webConfigFile: null,
      accessFile: null,
      timelineRetentionMs: 3_024_000_000,
      timelineMaxBytes: null,
      auditRetentionMs: 400 * 86_400_000,
      redisOutageGraceMs: 30_000,
      storagePath: 'data/',
    });
    expect(notifier().getConcurrency).toBeGreaterThanOrEqual(8);
  });

  it.each([
    ['--silences.max-silences=5', { maxSilences: 5 }],
    ['--silences.max-silences=-1', { maxSilences: null }],
    ['--silences.max-silence-size-bytes=5', { maxSilenceBytes: 5 }],
    ['--alerts.per-alertname-limit=5', { perAlertnameLimit: 5 }],
    ['--web.get-concurrency=3', { getConcurrency: 3 }],
    ['--web.timeout=1m', { webTimeoutMs: 60_000 }],
    ['--web.timeout=30', { webTimeoutMs: 30_000 }],
    ['--web.timeout=-1s', { webTimeoutMs: null }],
    ['--dispatch.start-delay=-1s', { dispatchStartDelayMs: 0 }],
    ['--web.config.file=web.yml', { webConfigFile: 'web.yml' }],
    ['--web.enable-mcp', { isMcpEnabled: true }],
    ['--web.allowed-origins=http://a,https://b:1', { allowedOrigins: ['http://a', 'https://b:1'] }],
    ['--no-notification.trends', { hasTrends: false }],
    ['--dispatch.restart-timers-on-reload', { restartTimersOnReload: true }],
  ])('reads %s', (flag, options) => expect(notifier(flag)).toMatchObject(options));

  it('reads the origins whose pages may use the API', () => {
    const origins = ['https://a.test', 'http://b.test', 'https://a.test.evil', 'https://x.a.test'];
    const allowed = (...flags: string[]) => origins.filter((origin) => notifier(...flags).allowsCors?.(origin));
    expect(allowed('--web.cors.origin=https?://(a|b)\\.test')).toEqual(['https://a.test', 'http://b.test']);
    expect(allowed()).toEqual([]);
    expect(() => allowed('--web.cors.origin=(')).toThrow('--web.cors.origin: error parsing regexp: missing closing )');
  });

  it('reads the hosts that receivers may send to', () => {
    const { egress } = notifier(
      '--receiver.allowed-hosts=a.test,*.b.test',
      '--receiver.allowed-hosts=10.0.0.0/8',
      '--receiver.block-private-addresses',
    );
    expect(egress.refusal('x.b.test', '1.2.3.4')).toBeNull();
    expect(egress.refusal('c.test', '10.0.0.1')).toBeNull();
    expect(egress.refusal('c.test', '1.2.3.4')).toBe('c.test is not an allowed host');
    expect(egress.refusal('a.test', '127.0.0.1')).toBe('a.test resolves to the private address 127.0.0.1');
    expect(notifier().egress.refusal('a.test', '127.0.0.1')).toBeNull();
    expect(() => notifier('--receiver.allowed-hosts=http://x.test')).toThrow("got 'http://x.test'");
  });

  it.each([
    ['--data.retention=0s', 'alertmanager/app: Options.Retention must be positive (--data.retention)'],
    ['--data.retention=-1h', 'Options.Retention must be positive'],
    ['--data.maintenance-interval=0s', 'Options.MaintenanceInterval must be positive'],
    ['--alerts.gc-interval=0s', 'Options.AlertGCInterval must be positive'],
    ['--dispatch.maintenance-interval=0s', 'Options.DispatchMaintenanceInterval must be positive'],
    ['--config.file=', 'Options.ConfigFile is required'],
    ['--storage.path=', 'Options.DataDir is required'],
  ])('rejects %s', (flag, message) => expect(() => notifier(flag)).toThrow(message));

  it('with Redis, has a storage path only if --storage.path is set', () => {
    expect(notifier('--redis.url=redis://r').storagePath).toBeNull();
    expect(notifier('--redis.url=redis://r', '--storage.path=am').storagePath).toBe('am');
  });

  it('rejects --web.systemd-socket without a socket', () => {
    expect(() => notifier('--web.systemd-socket')).toThrow('no socket activation file descriptors found');
  });

  it('rejects --cluster.peer without Redis and names the alternatives', () => {
    expect(() => notifier('--cluster.peer=a:9094')).toThrow(/Set REDIS_URL.*--cluster.allow-independent/);
  });

  it('accepts --cluster.peer with an empty --cluster.listen-address, which means no gossip', () => {
    expect(() => notifier('--cluster.listen-address=', '--cluster.peer=a:9094')).not.toThrow();
    expect(() => notifier('--cluster.listen-address=:9094', '--cluster.peer=a:9094')).toThrow();
  });

  it('accepts --cluster.peer with --cluster.allow-independent, and with Redis, which it warns about', () => {
    notifier('--cluster.peer=a:9094', '--cluster.allow-independent');
    expect(warnings).toBe('');
    notifier('--cluster.peer=a:9094', '--redis.url=redis://r');
    expect(warnings).toContain('--cluster.peer is only used to import silences');
  });

  it.each([
    ['', 'fallback'],
    ['classic-mode', 'classic'],
    ['utf8-strict-mode,alert-names-in-metrics', 'utf8'],
  ])('reads matchers as --enable-feature=%s says', (features, mode) => {
    expect(notifier(`--enable-feature=${features}`).matcherMode).toBe(mode);
    expect(warnings).toBe('');
  });

  it('reads the other features', () => {
    const none = {
      receiverNameInMetrics: false,
      alertNamesInMetrics: false,
      groupKeyInMetrics: false,
    };
    expect(notifier().features).toEqual(none);
    const inMetrics = ['receiver-name', 'alert-names', 'group-key'].map((name) => `${name}-in-metrics`).join();
    expect(notifier(`--enable-feature=${inMetrics}`).features).toEqual({
      receiverNameInMetrics: true,
      alertNamesInMetrics: true,
      groupKeyInMetrics: true,
    });
  });

  it('accepts features without effect', () => {
    notifier('--enable-feature=auto-gomemlimit,event-recorder,muted-alerts-in-nflog');
    expect(warnings).toBe(
      'tocsin: warning: --enable-feature=auto-gomemlimit has no effect\n' +
        'tocsin: warning: --enable-feature=event-recorder has no effect\n',
    );
  });

  it('rejects unknown features, and both matcher modes together', () => {
    expect(() => notifier('--enable-feature=x')).toThrow("unknown option 'x' for --enable-feature");
    expect(() => notifier('--enable-feature=classic-mode,utf8-strict-mode')).toThrow('cannot have both');
  });
});
