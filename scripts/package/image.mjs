// Assembles the built application in the given directory. The Dockerfile runs this script.
import { assembleApplication } from './application.mjs';

await assembleApplication(process.argv[2], process.arch);
