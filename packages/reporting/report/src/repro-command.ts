/** Commands that repeat a run, or continue with its file, quoted for a POSIX shell. */

import type { Scenario, Setting } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'

export interface ReproOptions {
  readonly file: string
  readonly seed: number
  /** Values of `--set`, in order. */
  readonly set: readonly Setting[]
  /** If `usesLagFlag` is true, the last `lag` in `set` is written as `--lag`. */
  readonly usesLagFlag?: boolean
  readonly live?: boolean
  readonly mitigation?: string | undefined
}

/**
 * Returns whether a command needs `--lag` to repeat a run that had this value of the flag. With one cluster, that flag
 * and `--set lag=` mean the same.
 */
export const needsLagFlag = (lag: string | undefined, { topology }: Scenario): boolean =>
  lag !== undefined && topology.length > 1

export function reproCommand({ file, seed, set, usesLagFlag, live = false, mitigation }: ReproOptions): string {
  return commandOf([
    'run',
    named(file),
    '--seed',
    String(seed),
    ...(live ? ['--live'] : []),
    ...flagsOf(set, usesLagFlag),
    ...writeMitigation(mitigation),
  ])
}

/** Compares mitigations for the clients of the same file. */
export const compareCommand = ({
  file,
  set,
  usesLagFlag = true,
}: Pick<ReproOptions, 'file' | 'set' | 'usesLagFlag'>): string =>
  commandOf(['compare', named(file), ...flagsOf(set, usesLagFlag)])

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

function flagsOf(set: readonly Setting[], usesLagFlag: boolean = false): string[] {
  const flagAt = usesLagFlag ? set.findLastIndex(([path]) => path === 'lag') : -1
  return set.flatMap(([path, value], at) => (at === flagAt ? ['--lag', value] : ['--set', `${path}=${value}`]))
}

const writeMitigation = (name: string | undefined): string[] => (name === undefined ? [] : ['--mitigation', name])
const commandOf = (words: readonly string[]): string => ['npx', 'fourtwelve', ...words].map(shellQuote).join(' ')
