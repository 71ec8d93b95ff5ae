import { runs } from '../../../../test/random-runs.ts'
import { testInterleavings } from './interleaving.ts'

testInterleavings(runs(40))
