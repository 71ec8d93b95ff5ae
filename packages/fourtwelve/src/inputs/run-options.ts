/** The options of `fourtwelve run`. */

import type { Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/files'
import { InvalidArgumentError } from 'commander'

export interface RunOptions {
  /** Instead of the seeds in the files. */
  readonly seed?: number
  readonly set: readonly Setting[]
  readonly json?: true
  readonly verbose?: true
  readonly junit?: string
  readonly report?: string
  readonly history?: string
  readonly twice?: true
  readonly trace?: true
  readonly updateExpected?: true
  readonly live?: true
  /** `main.ts` loads it before the modules that it changes. */
  readonly mutant?: string
}

/** Throws UserError if options exclude each other. */
export function checkRunOptions({ live, mutant, seed, set, twice, updateExpected }: RunOptions): void {
  if (mutant !== undefined && (live === true || updateExpected === true)) {
    throw new UserError('--mutant cannot be used with --live or --update-expected')
  }
  if (live === true && (twice === true || updateExpected === true)) {
    throw new UserError('--live cannot be used with --twice or --update-expected: live runs are not deterministic')
  }
  if (updateExpected === true && (seed !== undefined || set.length > 0)) {
    throw new UserError(
      '--update-expected cannot be used with --seed, --set or --dialect: golden files are for the files as they are',
    )
  }
}

export function readSeed(text: string): number {
  const seed = Number(text)
  if (/^\d+$/.test(text) && Number.isSafeInteger(seed)) return seed
  throw new InvalidArgumentError('Use an integer from 0 to 2^53-1.')
}

/** `a.b=c`. The value can contain `=`. */
export function readSetting(text: string, before: readonly Setting[] = []): readonly Setting[] {
  const at = text.indexOf('=')
  if (at > 0) return [...before, [text.slice(0, at), text.slice(at + 1)]]
  throw new InvalidArgumentError('Use path=value, for example topology.standbys=3.')
}
