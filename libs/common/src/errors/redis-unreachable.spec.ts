import { describe, expect, it } from 'vitest';
import { describeRedisProblem, describeConnectionError } from './redis-unreachable';

describe('describeConnectionError', () => {
  it.each([
    ['connect ECONNREFUSED 127.0.0.1:6379', 'connect ECONNREFUSED 127.0.0.1:6379'],
    ["Socket timeout. Expecting data, but didn't receive any in 5000ms.", 'no response'],
    ['All sentinels are unreachable. Retrying from scratch after 50ms.', null],
    [
      'All sentinels are unreachable. Retrying from scratch after 50ms. Last error: connect ETIMEDOUT',
      'a sentinel is unavailable: connect ETIMEDOUT',
    ],
    [
      'All sentinels are unreachable. Retrying from scratch after 50ms. Last error: Command timed out',
      'a sentinel is unavailable: no response',
    ],
  ])('%s', (message, reason) => {
    expect(describeConnectionError(new Error(message))).toBe(reason);
  });

  it.each([
    ['NOAUTH Authentication required.', 'NOAUTH Authentication required.'],
    ['timeout', 'no response'],
  ])('of a cluster whose nodes fail with "%s"', (message, reason) => {
    expect(describeConnectionError(new Error('Failed to refresh slots cache.', { cause: new Error(message) }))).toBe(
      reason,
    );
  });
});

describe('describeRedisProblem', () => {
  const unavailable = 'Redis is unavailable';
  const refusing = 'Redis does not accept writes';
  const forbidding = 'Redis does not allow a command that is needed';
  it.each([
    ['connect ECONNREFUSED 127.0.0.1:6379', unavailable],
    ["OOM command not allowed when used memory > 'maxmemory'.", refusing],
    ['LOADING Redis is loading the dataset in memory', refusing],
    ['MASTERDOWN Link with MASTER is down', refusing],
    ['MOVED 1234 10.0.0.1:6379', refusing],
    [
      "ERR Error running script (call to f_1): @user_script:3: -READONLY You can't write against a read only replica.",
      refusing,
    ],
    ["NOPERM this user has no permissions to run the 'info' command", forbidding],
    [
      "ERR The user executing the script can't run this command or subcommand script: 1, on @user_script:1.",
      forbidding,
    ],
    ["ERR ACL failure in script: User x has no permissions to run the 'xadd' command", forbidding],
    ['ERR unknown command `config`, with args beginning with: `GET`', forbidding],
    ["ERR Command is not available: 'INFO'", forbidding],
    ['WRONGTYPE Operation against a key holding the wrong kind of value', null],
    ['UNKNOWNEPOCH this Redis is not the one that was known, or it lost data', null],
  ])('%s', (message, problem) => {
    expect(describeRedisProblem(new Error(message))).toBe(problem);
  });
});
