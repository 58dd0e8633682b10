import { describe, expect, it } from 'vitest';
import { aNotification } from '../integration.contract';
import { buildGroupLinks, httpUrl, urlPart, withoutMarkup } from './links';
import { NotificationFacts } from './notification-facts';

describe('httpUrl', () => {
  it.each([
    ['http://prometheus/graph?g0.expr=up+%3E+1&g0.tab=1', 'http://prometheus/graph?g0.expr=up+%3E+1&g0.tab=1'],
    ['HTTPS://[::1]:9090/~a', 'HTTPS://[::1]:9090/~a'],
    ['https://wiki.test/runbook\n', 'https://wiki.test/runbook'],
    ['http://a.test/x (y) z', 'http://a.test/x%20%28y%29%20z'],
    ['http://a.test/?q=a>1|b<2`"\\', 'http://a.test/?q=a%3E1%7Cb%3C2%60%22%5C'],
    ['http://a.test/a\nb\u0000c\u00a0d', 'http://a.test/a%0Ab%00c%C2%A0d'],
    ['javascript:alert(1)', ''],
    ['java\nscript:alert(1)//http://', ''],
    ['data:text/html,x', ''],
    ['//a.test', ''],
    ['http:a.test', ''],
    ['see http://a.test', ''],
    ['', ''],
  ])('returns for %j: %j', (text, url) => expect(httpUrl(text)).toBe(url));
});

describe('urlPart', () => {
  it('encodes parentheses, which would end links', () => {
    expect(urlPart('{a="(b) c"}')).toBe('%7Ba%3D%22%28b%29%20c%22%7D');
  });
});

describe('buildGroupLinks', () => {
  const { alerts } = aNotification();

  it.each([
    ['team', { alertname: 'DiskFull' }, 'receiver=team&filter={alertname="DiskFull"}'],
    ['team+a', { 'disk "x"': 'y' }, String.raw`receiver=team\+a&filter={"disk \"x\""="y"}`],
    ['team', {}, 'receiver=team'],
  ])('lead to the group of %s by %j', (receiver, groupLabels, query) => {
    const facts = new NotificationFacts(
      aNotification({ groupLabels, alerts: [...alerts, ...alerts] }),
      receiver,
      'http://a.test',
    );
    expect(decodeURIComponent(buildGroupLinks(facts).group)).toBe(`http://a.test/#/alerts?${query}`);
  });

  it('open the only alert, and name the receiver of the route if someone else is notified in a step', () => {
    const facts = new NotificationFacts(
      aNotification({ groupLabels: {}, groupReceiver: 'db' }),
      'alice',
      'http://a.test',
    );
    expect(buildGroupLinks(facts).group).toBe(`http://a.test/#/alerts?receiver=db&alert=${alerts[0]!.fingerprint}`);
  });
});

describe('withoutMarkup', () => {
  it('encodes what chats take for markup', () => {
    expect(withoutMarkup('http://a.test/#/a_b*c~d')).toBe('http://a.test/#/a%5Fb%2Ac%7Ed');
  });
});
