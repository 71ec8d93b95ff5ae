/**
 * Registers a module hook that makes Node.js apply a mutant to its target file when it loads that file. The npm package
 * is a bundle, and so uses a different version of this module.
 */

import { register } from 'node:module'
import type { Mutant } from './definition/mutant.ts'
import { findTarget } from './find-target.ts'
import type { MutantHookData } from './hooks.ts'

export function applyMutant(mutant: Mutant): void {
  const data: MutantHookData = {
    name: mutant.name,
    target: findTarget(mutant),
    table: new URL('./all-mutants.js', import.meta.url).href,
  }
  register(new URL('./hooks.js', import.meta.url).href, { parentURL: import.meta.url, data })
}
