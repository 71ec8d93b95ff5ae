/** Prints the text with which `npm start` ends. A script does that, because Windows has no `cat`. */

import { readFileSync } from 'node:fs'

process.stdout.write(readFileSync(new URL('../../../scenarios/next-steps.txt', import.meta.url)))
