import { MemoryStore } from '../disk/disk-table';
import { storedMapContract } from './stored-map.contract';
import { diskMap } from './stored-map.store';

const disk = new MemoryStore();

storedMapContract('diskMap', (source) => diskMap(disk, disk.textTable(source)));
