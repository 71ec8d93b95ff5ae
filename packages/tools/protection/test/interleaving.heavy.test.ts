import * as fc from 'fast-check'
import { test } from 'vitest'
import { runs } from '../../../../test/random-runs.ts'
import { lacksOnWindows } from '../../../../test/skip.ts'
import { interleavings, TITLE } from './interleaving.ts'

test.skipIf(lacksOnWindows('shell syntax'))(TITLE, () => fc.assert(interleavings, { numRuns: runs(40) }))
