import { callNotifier } from '../client/call-api';
import type { RunCommand } from '../command-line/command';

export const revokeLinks: RunCommand = async (flags, _args, console) => {
  await callNotifier(flags, { method: 'POST', path: '/api/tocsin/v1/links/revoke' });
  console.out('Replaced the signing key. The links and buttons in earlier notifications no longer work.\n');
  console.out('People who subscribed to a calendar need a new link.\n');
  return 0;
};
