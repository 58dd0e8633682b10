import { MemoryStore } from '../disk/disk-table';
import { storedMapContract } from './stored-map.contract';
import { createDiskMap } from './stored-map.store';

const disk = new MemoryStore();

storedMapContract('createDiskMap', (source) => createDiskMap(disk, disk.textTable(source)));
