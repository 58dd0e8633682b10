import { describe, expect, it, onTestFinished } from 'vitest';
import { bearer, Installation, tokens } from './installation';

describe('readers of the configuration', () => {
  it("don't need a slot of --web.get-concurrency, because they wait while it is printed", async () => {
    const access = `${tokens('admin')}roles: [{ token: admin, role: admin }]\n`;
    // A limit of zero stands for a server whose slots are all taken.
    const tocsin = await Installation.start(access, { getConcurrency: 0 });
    onTestFinished(() => tocsin.stop());
    const getStatus = async (path: string) => (await tocsin.call('GET', path, bearer('admin'))).status;
    expect(await getStatus('/api/v2/alerts')).toBe(503);
    expect(await getStatus('/api/v2/status')).toBe(200);
    expect(await getStatus('/api/tocsin/v1/config')).toBe(200);
  });
});
