/** `--jobs N` */

import { Option } from 'commander'
import { availableParallelism } from 'node:os'
import { ANY_NOTATION, readInteger } from './read-integer.ts'

const JOBS_MAX = 256

export function jobsOption(): Option {
  const cores = availableParallelism()
  return new Option('--jobs <n>', 'number of threads, not of simulated jobs')
    .argParser(readJobs)
    .default(cores, `one for each core: ${cores}`)
}

const readJobs = (text: string): number => readInteger(text, { min: 1, max: JOBS_MAX, form: ANY_NOTATION })
