import { describe, expect, it, vi } from 'vitest';
import { aNotification } from '../integration.contract';
import { GoTemplates } from './go-templates';
import { NotificationFacts } from './notification-facts';
import { haveTemplates, renderRouteLabels } from './render-route-labels';

const templates = new GoTemplates(() => 0);
const facts = new NotificationFacts(aNotification(), 'team', 'http://tocsin.test');
const uses = (name: string): string => `{{ routeLabels "${name}" }}`;

describe('renderRouteLabels', () => {
  it.each([
    ['no labels', {}, {}],
    ['texts', { team: 'db' }, { team: 'db' }],
    ['templates', { name: '{{ .GroupLabels.alertname }}' }, { name: 'DiskFull' }],
    ['labels that use later ones', { a: `<${uses('b')}>`, b: uses('c'), c: 'x' }, { a: '<x>', b: 'x', c: 'x' }],
    ['a label that the route does not have', { a: `<${uses('none')}>` }, { a: '<>' }],
  ])('renders %s', (_, labels, rendered) => {
    expect(renderRouteLabels(labels, facts, templates)).toEqual({ labels: rendered, failed: [] });
  });

  it.each([
    ['a template error', { a: '{{ .Nothing }}', b: 'x' }, { b: 'x' }, { a: /can't evaluate field Nothing/ }],
    [
      'a template error in a label that is used',
      { a: uses('b'), b: '{{ .Nothing }}' },
      {},
      { a: /field Nothing/, b: /field Nothing/ },
    ],
    ['a label that uses itself', { a: uses('a') }, {}, { a: /: route label cycle detected: a -> a$/ }],
    [
      'labels that use each other',
      { a: uses('b'), b: uses('a'), c: 'x' },
      { c: 'x' },
      {
        a: /: route label cycle detected: a -> b -> a$/,
        b: /: route label cycle detected: b -> a -> b$/,
      },
    ],
  ])('omits failed labels: %s', (_, labels, rendered, errors) => {
    const result = renderRouteLabels(labels, facts, templates);
    expect(result.labels).toEqual(rendered);
    const expected = Object.entries(errors).map(([name, error]) => ({ name, error: expect.stringMatching(error) }));
    expect(result.failed).toEqual(expected);
  });

  it('renders each label once', () => {
    const engine = new GoTemplates(() => 0);
    const of = vi.spyOn(engine, 'of');
    const labels = { a: uses('c') + uses('b'), b: uses('c'), c: 'x' };
    expect(renderRouteLabels(labels, facts, engine).labels).toEqual({ a: 'xx', b: 'x', c: 'x' });
    expect(of).toHaveBeenCalledTimes(3);
  });
});

describe('haveTemplates', () => {
  it.each([
    [{}, false],
    [{ a: 'x', b: '}}' }, false],
    [{ a: 'x', b: '{{ .Status }}' }, true],
  ])('%j: %s', (labels, expected) => expect(haveTemplates(labels)).toBe(expected));
});
