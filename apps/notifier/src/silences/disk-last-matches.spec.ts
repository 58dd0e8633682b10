import { MemoryStore } from '@tocsin/state/disk/memory.store';
import { DiskLastMatches } from './disk-last-matches.store';
import { describeLastMatches } from './last-matches.contract';

const store = new MemoryStore();
describeLastMatches('embedded', () => new DiskLastMatches(store));
