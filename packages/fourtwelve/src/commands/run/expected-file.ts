/** Where the golden file of a scenario is. */

import { basename, dirname, extname, join } from 'node:path'

/** Returns `scenarios/expected/a.txt` for `scenarios/a.yaml`. */
export const expectedFile = (file: string): string =>
  join(dirname(file), 'expected', `${basename(file, extname(file))}.txt`)
