import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import { parseTerms } from '../filter/term';
import {
  listIdentifyingLabels,
  proposeSilenceForAlert,
  proposeSilenceForFilter,
  proposeSilenceForGroup,
  type SilenceProposal,
} from './silence-proposal';

/** Selected matchers, then the others. */
const textOf = ({ matchers, selected }: SilenceProposal): string =>
  [selected, matchers.filter((matcher) => !selected.includes(matcher))]
    .map((some) => some.map(formatMatcher).join(' '))
    .join(' | ');

describe('proposeSilenceForAlert', () => {
  it('selects the labels that identify the alert, and offers the others', () => {
    expect(textOf(proposeSilenceForAlert({ prometheus_replica: 'a', alertname: 'DiskFull', node: 'db-3' }))).toBe(
      'alertname="DiskFull" node="db-3" | prometheus_replica="a"',
    );
  });
});

describe('proposeSilenceForGroup', () => {
  it('selects the labels of the group, and offers those that its alerts share', () => {
    expect(textOf(proposeSilenceForGroup({ alertname: 'DiskFull' }, { team: 'db' }))).toBe(
      'alertname="DiskFull" | team="db"',
    );
  });

  it('selects the shared labels of a group without labels, because a silence needs one', () => {
    expect(textOf(proposeSilenceForGroup({}, { team: 'db' }))).toBe('team="db" | ');
    expect(textOf(proposeSilenceForGroup({ team: '' }, { job: 'x' }))).toBe('team="" job="x" | ');
  });
});

describe('proposeSilenceForGroup under a filter', () => {
  const termsOf = (text: string) => {
    const parsed = parseTerms(text);
    return parsed.ok ? parsed.terms : [];
  };

  it.each([
    ['{node="3"}', 'alertname="DiskFull" node="3" | team="db"'],
    ['{node=~"3|4",node!="5"}', 'alertname="DiskFull" node=~"3|4" node!="5" | team="db"'],
    ['{alertname=~"Disk.*"}', 'alertname="DiskFull" | team="db"'],
    ['disk', 'alertname="DiskFull" | team="db"'],
  ])('%s does not silence alerts that it hides', (filter, expected) => {
    const common = filter.includes('node="3"') ? { node: '3', team: 'db' } : { team: 'db' };
    expect(textOf(proposeSilenceForGroup({ alertname: 'DiskFull' }, common, termsOf(filter)))).toBe(expected);
  });
});

describe('proposeSilenceForFilter', () => {
  it('takes the matchers of the filter, and names conditions that a silence cannot have', () => {
    const parsed = [parseTerms('{team="db",node=~"1|2"}'), parseTerms('@state=active'), parseTerms('disk')];
    const request = proposeSilenceForFilter(parsed.flatMap((one) => (one.ok ? one.terms : [])));
    expect(textOf(request!)).toBe('team="db" node=~"1|2" | ');
    expect(request?.ignored).toEqual(['@state="active"', 'disk']);
    expect(proposeSilenceForFilter([])).toBeNull();
  });
});

/** Labels of `alertname=Down host=db1`. */
const toLabels = (text: string): Record<string, string> =>
  Object.fromEntries(text.split(' ').map((label) => label.split('=') as [string, string]));

/** If a silence made from one alert also silences the alert with some other labels. */
function isAlsoSilenced(text: string, changed: string): boolean {
  const alert = toLabels(text);
  const other = { ...alert, ...toLabels(changed) };
  return listIdentifyingLabels(alert).every((name) => alert[name] === other[name]);
}

const EXPORTER = 'job=exporter namespace=monitoring pod=exporter-0 container=exporter endpoint=http service=exporter';
const KUBE_STATE_METRICS = 'job=kube-state-metrics instance=10.1.0.7:8080 prometheus=monitoring/k8s severity=warning';

describe('listIdentifyingLabels', () => {
  it.each([
    ['service on a host', 'alertname=ServiceDown host=db1 service=postgres', 'service=nginx'],
    ['component', 'alertname=Failing node=n1 component=scheduler', 'component=kubelet'],
    ['job on a host', 'alertname=TargetDown host=db1 job=node', 'job=postgres'],
    ['tenant', 'alertname=QuotaExceeded cluster=eu tenant_id=a', 'tenant_id=b'],
    ['team', 'alertname=QuotaExceeded cluster=eu team=a', 'team=b'],
    ['cluster that only its Prometheus names', 'alertname=Down pod=db-0 prometheus=eu/k8s', 'prometheus=us/k8s'],
    ['path', 'alertname=HighErrorRate service=shop endpoint=/cart', 'endpoint=/pay'],
    [
      'severity',
      'alertname=NodeFilesystemSpaceFillingUp instance=n1 device=sda1 severity=warning',
      'severity=critical',
    ],
    ['file system', 'alertname=NodeFilesystemSpaceFillingUp instance=n1 mountpoint=/', 'mountpoint=/var'],
    [
      'website of an exporter for many',
      `alertname=ProbeFailed instance=https://a.org ${EXPORTER}`,
      'instance=https://b.org',
    ],
    ['database of an exporter', `alertname=MySQLDown instance=10.0.0.5:3306 ${EXPORTER}`, 'instance=10.0.0.6:3306'],
    ['database on a server', 'alertname=Deadlocks host=db1 instance=db1:5432 database=shop', 'database=billing'],
    ['server on a host', 'alertname=PostgresDown host=db1 instance=db1:5432', 'instance=db1:5433'],
    ['pod', `alertname=KubePodCrashLooping namespace=shop pod=api-0 ${KUBE_STATE_METRICS}`, 'pod=api-1'],
    ['instance of kube-state-metrics', `alertname=TargetDown ${KUBE_STATE_METRICS}`, 'instance=10.1.0.8:8080'],
  ])('tell an alert from that of another %s', (_, alert, changed) => {
    expect(isAlsoSilenced(alert, changed)).toBe(false);
  });

  it.each([
    [
      'kube-state-metrics has another address',
      `alertname=KubePodCrashLooping namespace=shop pod=api-0 uid=1 ${KUBE_STATE_METRICS}`,
      'instance=10.1.0.9:8080',
    ],
    [
      'a pod is replaced by one of the same name',
      `alertname=KubePodNotReady namespace=shop pod=api-0 uid=1 pod_ip=10.1.2.3 ${KUBE_STATE_METRICS}`,
      'uid=2 pod_ip=10.1.2.4',
    ],
    ['another replica of Prometheus sends it', 'alertname=Down host=db1 prometheus_replica=a', 'prometheus_replica=b'],
  ])('stay the same if %s', (_, alert, changed) => {
    expect(isAlsoSilenced(alert, changed)).toBe(true);
  });

  it('do not include labels without a value', () => {
    expect(listIdentifyingLabels({ alertname: 'Down', host: 'db1', rack: '' })).toEqual(['alertname', 'host']);
  });
});
