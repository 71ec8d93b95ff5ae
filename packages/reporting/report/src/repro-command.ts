/** Commands that repeat a run, or continue with its file, quoted for a POSIX shell. */

import type { Setting } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'

export interface ReproOptions {
  readonly file: string
  readonly seed: number
  /** Values of `--set`, in order. */
  readonly set: readonly Setting[]
  readonly live?: boolean
  readonly mitigation?: string | undefined
}

export function reproCommand({ file, seed, set, live = false, mitigation }: ReproOptions): string {
  return commandOf([
    'run',
    named(file),
    '--seed',
    String(seed),
    ...(live ? ['--live'] : []),
    ...flagsOf(set),
    ...writeMitigation(mitigation),
  ])
}

/** Compares mitigations for the clients of the same file. */
export const compareCommand = ({ file, set }: Pick<ReproOptions, 'file' | 'set'>): string =>
  commandOf(['compare', named(file), ...set.flatMap((one) => (one[0] === 'lag' ? ['--lag', one[1]] : flagsOf([one])))])

/** Runs the same file under random lags, which replace a lag from the command line. */
export const fuzzCommand = ({ file, set, mitigation }: Pick<ReproOptions, 'file' | 'set' | 'mitigation'>): string =>
  commandOf([
    'fuzz',
    named(file),
    ...flagsOf(set.filter(([path]) => !/^lag(\.|$)/.test(path))),
    ...writeMitigation(mitigation),
  ])

/** Puts `./` before a file name that would otherwise be parsed as an option. */
const named = (file: string): string => (file.startsWith('-') ? `./${file}` : file)
const flagsOf = (set: readonly Setting[]): string[] => set.flatMap(([path, value]) => ['--set', `${path}=${value}`])
const writeMitigation = (name: string | undefined): string[] => (name === undefined ? [] : ['--mitigation', name])
const commandOf = (words: readonly string[]): string => ['npx', 'fourtwelve', ...words].map(shellQuote).join(' ')
