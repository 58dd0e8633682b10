import { describe, expect, it } from 'vitest';
import { readPushPath } from './push-path';

const group = (labels: object) => ({ kind: 'group', labels });

describe('readPushPath', () => {
  it.each([
    ['/metrics/job/a', { job: 'a' }],
    ['/metrics/job/a/', { job: 'a' }],
    ['/metrics/job/a/b/c/d/e', { job: 'a', b: 'c', d: 'e' }],
    ['/metrics/job/a/b/c/d/', { job: 'a', b: 'c', d: '' }],
    ['/metrics/job/a/b//d/e', { job: 'a', b: '', d: 'e' }],
    ['/metrics/job/a/b/c/b/d', { job: 'a', b: 'd' }],
    ['/metrics/job/a/job/b', { job: 'a' }],
    ['/metrics/job/a%20b/c/d+e%C3%BC', { job: 'a b', c: 'd+eü' }],
    ['/metrics/job/a%2Fb/c', { job: 'a', b: 'c' }],
    ['/metrics/job@base64/YS9i/c%40base64/YS9iL2M', { job: 'a/b', c: 'a/b/c' }],
    ['/metrics/job/a/b@base64/=/c@base64/YQ==/d@base64/', { job: 'a', b: '', c: 'a', d: '' }],
  ])('reads the group of %s', (path, labels) => expect(readPushPath(path)).toEqual(group(labels)));

  it.each([
    '/api/v2/metrics/job/a/b/c',
    '/api/v1/pushgateway/metrics/job/a/b/c',
    '/prometheus/TOKEN/123/cluster/region/api/v2/metrics/job/a/b/c',
    '/prometheus/project/instance/api/v1/pushgateway/metrics/job/a/b/c',
  ])('finds the gateway of managed services in %s', (path) => {
    expect(readPushPath(path)).toEqual(group({ job: 'a', b: 'c' }));
  });

  it('takes the first prefix, because values may look like one', () => {
    const path = '/prometheus/x/api/v2/metrics/job/a/b/c/api/v2/metrics/job';
    expect(readPushPath(path)).toEqual(group({ job: 'a', b: 'c', api: 'v2', metrics: 'job' }));
  });

  it.each([
    ['/metrics/job/a/b', 'odd number of components in label string "/b"'],
    ['/metrics/job/a/b/c/', 'odd number of components in label string "/b/c/"'],
    ['/metrics/job/a/b-c/d', 'improper label name "b-c"'],
    ['/metrics/job/a/__b/c', 'improper label name "__b"'],
    ['/metrics/job/a//c', 'improper label name ""'],
    ['/metrics/job//b/c', 'job name is required'],
    ['/metrics/job@base64/=', 'job name is required'],
    ['/metrics/job@base64/Y', 'invalid base64 encoding in job name "Y": illegal base64 data at input byte 0'],
    ['/metrics/job/a/b@base64/Y+', 'invalid base64 encoding for label b="Y+": illegal base64 data at input byte 1'],
    ['/metrics/job/a/b/%ff', 'the value of label b is not UTF-8: "\\xff"'],
    ['/metrics/job/a/b/%zz', 'invalid URL escape "%zz"'],
  ])('rejects %s', (path, error) => expect(readPushPath(path)).toEqual({ kind: 'invalid', error }));

  it.each([
    ['/metrics', { kind: 'page' }],
    ['/api/v1/pushgateway/metrics', { kind: 'page' }],
    ['/api/v1/metrics', { kind: 'groups' }],
    ['/api/v1/pushgateway/api/v1/metrics', { kind: 'groups' }],
    ['/api/v1/status', { kind: 'status' }],
    ['/api/v1/admin/wipe', { kind: 'wipe' }],
    ['/-/ready', { kind: 'health' }],
    ['/api/v2/metrics/job/', { kind: 'redirect', to: '/api/v2/metrics/job' }],
  ])('knows %s', (path, expected) => expect(readPushPath(path)).toEqual(expected));

  it.each(['/metrics/job', '/metrics/jobs/a', '/api/v1/query', '/', '/toString', '/prometheus/metrics/job/a'])(
    'has no %s',
    (path) => expect(readPushPath(path)).toBeNull(),
  );
});
