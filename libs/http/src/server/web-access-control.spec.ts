import { describe, expect, it } from 'vitest';
import { listMachineNames, readOwnHosts } from './web-access-control';

describe('listMachineNames', () => {
  it.each([
    ['nameserver 10.0.0.2\n', ['am-1']],
    ['search prod.example  example.\noptions ndots:5\n', ['am-1', 'am-1.prod.example', 'am-1.example']],
    ['domain lan\n', ['am-1', 'am-1.lan']],
  ])('with the resolver configuration %j are %j', (config, names) => {
    expect(listMachineNames('am-1', config)).toEqual(names);
  });
});

describe('readOwnHosts', () => {
  it('contains the host of the external URL', () => {
    expect(readOwnHosts(['https://alerts.example:8443/x', ''], 'am-1')).toEqual(
      expect.arrayContaining(['alerts.example', 'am-1']),
    );
  });
});
