/** Replaces one function in the text of a compiled file. Other functions of the file call the replacement, too. */

import type { Mutant } from './definition/mutant.ts'

/** The global symbol by which a thread knows its mutant. */
const MUTANT_MARK = 'fourtwelve.mutant'

const MARKED = `globalThis[Symbol.for('${MUTANT_MARK}')]`

/**
 * Applies a mutant to the source of an ES module, unless it is already mutated. `table` is the URL of the module that
 * exports `replacementOf`.
 */
export const mutatedText = (text: string, mutant: Mutant, table: string): string =>
  replaceFunction(text, mutant, `import { replacementOf as __replacementOf } from ${JSON.stringify(table)};`)

/** Applies a mutant to the source of any kind of module. `prelude` is code that defines `__replacementOf`. */
export function replaceFunction(text: string, { name, file, replaces, needs }: Mutant, prelude: string): string {
  if (text.includes(MARKED)) return text
  const form = FORMS.find(({ start }) => text.includes(`\n${start(replaces)}`))
  if (form === undefined) {
    throw new Error(`mutant ${name}: ${file} has no function ${replaces}. Correct \`replaces\` in the mutant's file.`)
  }
  const original = `${replaces}__original`
  const replaced = text.replace(`\n${form.start(replaces)}`, () => `\n${form.renamed(original)}`)
  return [
    prelude,
    `${MARKED} = ${JSON.stringify(name)};`,
    'var __replacement;',
    replaced,
    `${form.isExported ? 'export ' : ''}function ${replaces}(...given) {`,
    `  __replacement ??= __replacementOf(${JSON.stringify(name)}, ${original}, { ${needs.join(', ')} });`,
    '  return __replacement(...given);',
    '}',
  ].join('\n')
}

interface Form {
  /** Returns the text with which the function's declaration begins a line. */
  readonly start: (name: string) => string
  readonly renamed: (name: string) => string
  readonly isExported: boolean
}

const FORMS: readonly Form[] = [
  { start: (name) => `export function ${name}(`, renamed: (name) => `function ${name}(`, isExported: true },
  { start: (name) => `export const ${name} = `, renamed: (name) => `const ${name} = `, isExported: true },
  { start: (name) => `function ${name}(`, renamed: (name) => `function ${name}(`, isExported: false },
  { start: (name) => `const ${name} = `, renamed: (name) => `const ${name} = `, isExported: false },
]

export function loadedMutant(): string | null {
  const mark = (globalThis as Readonly<Record<symbol, unknown>>)[Symbol.for(MUTANT_MARK)]
  return typeof mark === 'string' ? mark : null
}
