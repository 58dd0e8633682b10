import { matcherText } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import { parseTerms } from '../filter/term';
import { proposalForAlert, proposalForFilter, proposalForGroup, type SilenceProposal } from './silence-proposal';

/** Selected matchers, then the others. */
const textOf = ({ matchers, selected }: SilenceProposal): string =>
  [selected, matchers.filter((matcher) => !selected.includes(matcher))]
    .map((some) => some.map(matcherText).join(' '))
    .join(' | ');

describe('proposalForAlert', () => {
  it('selects the labels that identify the alert, and offers the others', () => {
    expect(textOf(proposalForAlert({ prometheus_replica: 'a', alertname: 'DiskFull', node: 'db-3' }))).toBe(
      'alertname="DiskFull" node="db-3" | prometheus_replica="a"',
    );
  });
});

describe('proposalForGroup', () => {
  it('selects the labels of the group, and offers those that its alerts share', () => {
    expect(textOf(proposalForGroup({ alertname: 'DiskFull' }, { team: 'db' }))).toBe(
      'alertname="DiskFull" | team="db"',
    );
  });

  it('selects the shared labels of a group without labels, because a silence needs one', () => {
    expect(textOf(proposalForGroup({}, { team: 'db' }))).toBe('team="db" | ');
    expect(textOf(proposalForGroup({ team: '' }, { job: 'x' }))).toBe('team="" job="x" | ');
  });
});

describe('proposalForGroup under a filter', () => {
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
    expect(textOf(proposalForGroup({ alertname: 'DiskFull' }, common, termsOf(filter)))).toBe(expected);
  });
});

describe('proposalForFilter', () => {
  it('takes the matchers of the filter, and names conditions that a silence cannot have', () => {
    const parsed = [parseTerms('{team="db",node=~"1|2"}'), parseTerms('@state=active'), parseTerms('disk')];
    const request = proposalForFilter(parsed.flatMap((one) => (one.ok ? one.terms : [])));
    expect(textOf(request!)).toBe('team="db" node=~"1|2" | ');
    expect(request?.ignored).toEqual(['@state="active"', 'disk']);
    expect(proposalForFilter([])).toBeNull();
  });
});
