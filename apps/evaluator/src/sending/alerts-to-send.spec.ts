import { createLabels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { parseAlertSource } from '../rules/alert-source';
import type { RuleAlerts, TrackedAlert } from '../state/alert-state';
import { selectAlertsToSend, buildGeneratorUrl, type SendContext } from './alerts-to-send';

const minute = 60_000;
const rule = { expr: 'disk', forMs: 0 };

function context(change: Partial<SendContext> = {}): SendContext {
  return {
    evaluationTimeMs: 10 * minute,
    intervalMs: 15_000,
    resendDelayMs: minute,
    external: { labels: {}, url: 'http://evaluator' },
    ...change,
  };
}

function tracked(state: TrackedAlert['state'], labels = createLabels([['alertname', 'DiskFull']])): RuleAlerts {
  return new Map([['key', { labels, annotations: { summary: 'full' }, annotationSource: null, value: 1, state }]]);
}

function firing(lastSentMs: number | null): RuleAlerts {
  return tracked({ phase: 'firing', activeAtMs: minute, firedAtMs: 2 * minute, lastSentMs, keepFiringSinceMs: null });
}

function resolved(resolvedAtMs: number, lastSentMs: number | null): RuleAlerts {
  return tracked({ phase: 'resolved', activeAtMs: minute, firedAtMs: 2 * minute, resolvedAtMs, lastSentMs });
}

describe('selectAlertsToSend', () => {
  it('dates a resolution in outage mode, so that resending it cannot end a later firing', () => {
    const send = (alerts: RuleAlerts, resendIfSentBeforeMs?: number) =>
      selectAlertsToSend(rule, alerts, context({ resendIfSentBeforeMs })).messages[0]!.evaluatedAtMs;
    expect(send(resolved(5 * minute, 8 * minute), 7 * minute)).toBe(5 * minute);
    expect(send(resolved(5 * minute, 8 * minute))).toBeUndefined();
    expect(send(firing(null), 7 * minute)).toBeUndefined();
  });

  it.each([
    ['does not send a pending alert', tracked({ phase: 'pending', activeAtMs: 0 }), {}, false],
    ['sends a new firing alert', firing(null), {}, true],
    ['does not send it again within the resend delay', firing(10 * minute - 45_000), {}, false],
    ['does not send it again exactly at the resend delay', firing(9 * minute), {}, false],
    ['sends it again after the resend delay', firing(9 * minute - 1), {}, true],
    ['sends it at every evaluation without a resend delay', firing(10 * minute - 15_000), { resendDelayMs: 0 }, true],
    ['sends it if it would end before the next evaluation', firing(9 * minute), { intervalMs: 5 * minute }, true],
    ['sends a newly resolved alert at once', resolved(10 * minute, 10 * minute - 15_000), {}, true],
    [
      'does not send a resolved alert again within the resend delay',
      resolved(9 * minute, 10 * minute - 15_000),
      {},
      false,
    ],
    ['sends a resolved alert again after the resend delay', resolved(5 * minute, 8 * minute), {}, true],
  ])('%s', (_, state, change, isSent) => {
    const sent = selectAlertsToSend(rule, state, context(change));
    expect(sent.messages).toHaveLength(isSent ? 1 : 0);
    if (isSent) expect(sent.alerts.get('key')?.state).toMatchObject({ lastSentMs: 10 * minute });
    else expect(sent.alerts).toBe(state);
  });

  it('sets start and end time of a firing alert', () => {
    const [alert] = selectAlertsToSend(rule, firing(null), context()).messages;
    expect(alert).toEqual({
      labels: { alertname: 'DiskFull' },
      annotations: { summary: 'full' },
      startsAtMs: 2 * minute,
      endsAtMs: 14 * minute,
      generatorURL: 'http://evaluator/graph?g0.expr=disk&g0.tab=1',
      resolution: { because: 'no-data' },
    });
  });

  it('sets the end time to four intervals if they are longer than the resend delay', () => {
    const [alert] = selectAlertsToSend(rule, firing(null), context({ intervalMs: 5 * minute })).messages;
    expect(alert?.endsAtMs).toBe(30 * minute);
  });

  it('sets end time and reason of a resolved alert', () => {
    const [alert] = selectAlertsToSend(rule, resolved(9 * minute, null), context()).messages;
    expect(alert).toMatchObject({ endsAtMs: 9 * minute, resolution: { because: 'no-result' } });
    expect(selectAlertsToSend(rule, firing(null), context()).messages[0]?.resolution).toEqual({ because: 'no-data' });
  });

  it('adds external labels that the alert does not have', () => {
    const state = tracked(
      { phase: 'firing', activeAtMs: 0, firedAtMs: 0, lastSentMs: null, keepFiringSinceMs: null },
      { alertname: 'DiskFull', cluster: 'own' },
    );
    const labels = { cluster: 'theirs', replica: 'a' };
    const { messages } = selectAlertsToSend(rule, state, context({ external: { labels, url: '' } }));
    expect(messages[0]?.labels).toEqual({ alertname: 'DiskFull', cluster: 'own', replica: 'a' });
  });

  it('computes the generator URL only if there are alerts to send', () => {
    const external = {
      labels: {},
      get url(): string {
        throw new Error('not needed');
      },
    };
    expect(selectAlertsToSend(rule, firing(10 * minute), context({ external })).messages).toEqual([]);
    expect(() => selectAlertsToSend(rule, firing(null), context({ external }))).toThrow('not needed');
  });
});

describe('--external.alert.source', () => {
  it.each([
    ['explore?left={"expr":{{$expr|jsonEscape|queryEscape}}}', 'explore?left={"expr":%22a+%3E%5Cn5+%25+2%22}'],
    [
      'vmui/#/?g0.expr={{.Expr|queryEscape}}&from={{.ActiveAt.UnixMilli}}',
      'vmui/#/?g0.expr=a+%3E%0A5+%25+2&from=60000',
    ],
    ['d/{{$labels.alertname}}?dc={{.Labels.dc}}&value={{$value}}', 'd/DiskFull?dc=eu&value=1'],
    ['not-escaped/{{$expr}}', 'not-escaped/a >%0A5 %25 2'],
    ['fails/{{humanize $labels.dc}}', 'graph?g0.expr=a+%3E%0A5+%25+2&g0.tab=1'],
    ['alerting/list', 'alerting/list'],
  ])('turns %s into a link that a notifier accepts', (text, path) => {
    const parsed = parseAlertSource(text);
    if (!parsed.ok) throw new Error(parsed.error);
    const external = { labels: { dc: 'eu' }, url: 'http://grafana', alertSource: parsed.template };
    const { messages } = selectAlertsToSend({ expr: 'a >\n5 % 2', forMs: 0 }, firing(null), context({ external }));
    expect(messages[0]?.generatorURL).toBe(`http://grafana/${path}`);
  });

  it.each([
    ['{{$expr', 'unclosed action'],
    ['{{.AlertID}}', "can't evaluate field AlertID"],
    ['{{query "up"}}', 'error calling query'],
  ])('rejects %s', (text, error) => {
    expect(parseAlertSource(text)).toEqual({ ok: false, error: expect.stringContaining(error) as string });
  });
});

describe('buildGeneratorUrl', () => {
  it('escapes the expression like Go', () => {
    expect(buildGeneratorUrl('http://e:8880/x', "up{job='a b'} == 0 * (1)")).toBe(
      'http://e:8880/x/graph?g0.expr=up%7Bjob%3D%27a+b%27%7D+%3D%3D+0+%2A+%281%29&g0.tab=1',
    );
  });
});
