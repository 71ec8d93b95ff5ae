/**
 * Writes a table with the file and name that each mutant's target function has in the bundle. A mutant patches source
 * text, but the bundler moves and renames functions. A marker statement with the names therefore goes through the
 * bundler, and is then read back.
 */

import { ALL_MUTANTS, findTarget } from '@fourtwelve/mutants'
import { pathToFileURL } from 'node:url'
import type { Plugin } from 'rolldown'
import { inStart } from './paths.ts'
import type { MutantTable } from './start/apply-mutant.ts'

const TARGETS = ALL_MUTANTS.map((mutant) => ({ name: mutant.name, ...findTarget(mutant) }))
const MUTANTS_MARK = 'globalThis["fourtwelve.mutants"]'
export const listMutants: Plugin = {
  name: 'list-mutants',
  resolveId: (id) => (id === './apply-mutant.js' ? inStart('apply-mutant.js') : null),
  transform(code, path) {
    const url = pathToFileURL(path).href
    const names = TARGETS.filter((target) => target.url === url).map(
      ({ name, replaces, needs }) => `{ name: "${name}", replaces: ${replaces}, needs: { ${needs.join(', ')} } }`,
    )
    return names.length === 0 ? null : `${code}\n${MUTANTS_MARK} = [${names.join(', ')}];`
  },
  generateBundle(_, files) {
    const table: MutantTable = {}
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk') continue
      file.code = file.code.replaceAll(MUTANTS_STATEMENT, (_match, names: string) => {
        for (const [, name = '', replaces = '', needs = ''] of names.matchAll(MUTANT_NAMES))
          table[name] = { file: file.fileName, replaces, needs: needs.split(',').flatMap((each) => each.trim() || []) }
        return ''
      })
    }
    const missing = ALL_MUTANTS.filter(({ name }) => table[name] === undefined)
    if (missing.length > 0) throw new Error(`not in the bundle: ${missing.map(({ name }) => name).join(', ')}`)
    this.emitFile({ type: 'asset', fileName: 'mutants.json', source: JSON.stringify(table) })
  },
}
const MUTANTS_STATEMENT = /^globalThis\["fourtwelve\.mutants"\] = \[([^]*?)\];\n/gm
const MUTANT_NAMES = /name: "([^"]+)",\s+replaces: ([\w$]+),\s+needs: \{([^}]*)\}/g
