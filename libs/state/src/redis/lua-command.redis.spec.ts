import { describe, expect, it } from 'vitest';
import { useRedis } from '../testing/redis-fixture';
import { setLuaPrecondition, isPreconditionError, createLuaCommand, runLua, blockLuaWhile } from './lua-command.loader';

const redis = useRedis();

describe('createLuaCommand', () => {
  it('reads name and number of keys from the file name', () => {
    expect(createLuaCommand('claimDue-3', '')).toMatchObject({ name: 'claimDue', keyCount: 3 });
    expect(createLuaCommand('armDue-N', '')).toMatchObject({ name: 'armDue', keyCount: null });
  });

  it.each(['claimDue', 'claimDue-', 'claimDue-x', '-3', 'claim due-3'])('rejects the file name "%s"', (file) => {
    expect(() => createLuaCommand(file, '')).toThrow('named');
  });

  it('includes snippets unchanged', () => {
    const command = createLuaCommand('x-0', "--@include a\n--@include b\nreturn '--@include a'", {
      a: "local a = '$&'",
      b: 'local b',
    });
    expect(command.source).toBe("local a = '$&'\nlocal b\nreturn '--@include a'");
  });

  it('rejects an unknown snippet', () => {
    expect(() => createLuaCommand('x-0', '--@include nothing')).toThrow('x-0.lua includes "nothing"');
  });
});

describe('runLua', () => {
  it('passes keys and arguments', async () => {
    const { commands } = redis.connect();
    const two = createLuaCommand('two-2', 'return { #KEYS, KEYS[2], ARGV[1] }');
    const any = createLuaCommand('any-N', 'return { #KEYS, #ARGV }');
    expect(await runLua(commands, two, ['{t}a', '{t}b'], ['x'])).toEqual([2, '{t}b', 'x']);
    expect(await runLua(commands, any, [], [1, 2])).toEqual([0, 2]);
    expect(await runLua(commands, any, ['{t}a'], [])).toEqual([1, 0]);
  });

  it('distinguishes commands with the same name', async () => {
    const { commands } = redis.connect();
    const [old, young] = [createLuaCommand('same-0', 'return 1'), createLuaCommand('same-0', 'return 2')];
    expect(await Promise.all([old, young, old].map((command) => runLua(commands, command, [], [])))).toEqual([1, 2, 1]);
  });

  it('rejects a wrong number of keys', () => {
    const { commands } = redis.connect();
    expect(() => runLua(commands, createLuaCommand('two-2', ''), ['a'], [])).toThrow('two takes 2 keys, not 1');
  });

  it('sends the source again to a server that does not know it', async () => {
    const { commands } = redis.connect();
    const command = createLuaCommand('one-0', 'return 1');
    await runLua(commands, command, [], []);
    await redis.admin.script('FLUSH');
    expect(await runLua(commands, command, [], [])).toBe(1);
  });
});

describe('blockLuaWhile', () => {
  it('runs no command during a problem', async () => {
    const { commands } = redis.connect();
    const count = createLuaCommand('count-1', "return redis.call('INCR', KEYS[1])");
    const run = () => runLua(commands, count, [redis.keys.alertPosition()], []);
    let problem: string | null = null;
    blockLuaWhile(commands, () => problem);
    expect(await run()).toBe(1);
    problem = 'not now';
    await expect(run()).rejects.toThrow('not now');
    problem = null;
    expect(await run()).toBe(2);
  });
});

describe('setLuaPrecondition', () => {
  const counts = createLuaCommand('counts-N', 'return { #KEYS, #ARGV, KEYS[1] or "", ARGV[1] or "" }');

  it.each([
    ['runs if epoch and position are unchanged', 'e1', '5', true],
    ['runs if the position increased', 'e1', '6', true],
    ['does not run if the epoch changed', 'e2', '5', false],
    ['does not run if the position decreased', 'e1', '4', false],
    ['does not run without an epoch', null, null, false],
  ])('%s', async (_, epoch, position, isRun) => {
    const { commands } = redis.connect();
    const [epochKey, positionKey] = [redis.keys.epoch(), redis.keys.alertPosition()];
    if (epoch !== null) await redis.admin.set(epochKey, epoch);
    if (position !== null) await redis.admin.set(positionKey, position);
    let refused = 0;
    setLuaPrecondition(commands, () => ({
      epochKey,
      positionKey,
      epoch: 'e1',
      position: 5,
      onRejected: () => refused++,
    }));
    const run = runLua(commands, counts, [epochKey], ['x']);
    if (isRun) expect(await run).toEqual([1, 1, epochKey, 'x']);
    else expect(isPreconditionError(await run.catch((error: unknown) => error))).toBe(true);
    expect(refused).toBe(isRun ? 0 : 1);
  });
});
