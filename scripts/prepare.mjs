// Builds the program, as far as that is needed.
import { build } from './lib/setup.mjs';

await build();
