/** Finds the function of a mutant in the compiled code. */

import type { Mutant } from './definition/mutant.ts'

export interface MutantTarget extends Pick<Mutant, 'replaces' | 'needs'> {
  /** The URL of the compiled file that contains the function. */
  readonly url: string
}

export const findTarget = ({ package: name, file, replaces, needs }: Mutant): MutantTarget => ({
  url: new URL(`${file}.js`, import.meta.resolve(`@fourtwelve/${name}`)).href,
  replaces,
  needs,
})
