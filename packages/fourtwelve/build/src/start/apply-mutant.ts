/**
 * Activates a mutant (a deliberately injected bug) in the bundled npm package. The bundler substitutes this file for
 * the `apply-mutant.ts` of the mutants package, and `list-mutants.ts` writes the table that says where each mutant's
 * target function is in the bundle.
 */

import type { Mutant } from '@fourtwelve/mutants'
import { replaceFunction } from '@fourtwelve/mutants/mutant-text'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadFile } from './code-cache.ts'

export type MutantTable = Record<string, Pick<Mutant, 'file' | 'replaces' | 'needs'>>

const PRELUDE = "const { replacementOf: __replacementOf } = require('./all-mutants.cjs');"

export function applyMutant(mutant: Mutant): void {
  const table = JSON.parse(readFileSync(join(import.meta.dirname, 'mutants.json'), 'utf8')) as MutantTable
  const bundled = { ...mutant, ...table[mutant.name] }
  loadFile(join(import.meta.dirname, bundled.file), null, (text) => replaceFunction(text, bundled, PRELUDE))
}
