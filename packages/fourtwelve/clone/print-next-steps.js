/** `npm start` runs this file last, because Windows has no `cat`. */

import { readFileSync } from 'node:fs'

process.stdout.write(readFileSync(new URL('../../../scenarios/next-steps.txt', import.meta.url)))
