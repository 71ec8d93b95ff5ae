/** Reads the TypeScript examples of the README and the manual, and writes them into a project. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './packed-package.ts'

export const PROPERTY_GUIDE = join('docs', 'guides', 'property-tests.md')

export const readPage = (page: string): string => readFileSync(join(ROOT, page), 'utf8')

export const readExamples = (page: string): string[] =>
  Array.from(readPage(page).matchAll(/^```(?:ts|typescript)\n([^]*?)^```/gm), ([, code = '']) => code)

const DECLARATIONS = `import { startCluster, type StartOptions } from 'fourtwelve'
import { readSecret } from './my-client.js'
declare const given: NonNullable<StartOptions['given']>
`

/** An example without imports continues an earlier one, and stands inside a test. */
function completeExamples(page: string): string[] {
  const examples = readExamples(page)
  const earlier = page === PROPERTY_GUIDE ? examples[0] : DECLARATIONS
  return examples.map((code) =>
    /^import /m.test(code) ? code : `${earlier}export async function example() {\n${code}}\n`,
  )
}

/** Writes each example as an ES module and as CommonJS. Returns the names of the files. */
export function writeExamples(project: string): readonly string[] {
  const manual = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) =>
    join('docs', name),
  )
  const examples = ['README.md', ...manual.filter((name) => name.endsWith('.md'))].flatMap(completeExamples)
  writeFileSync(join(project, 'my-client.d.ts'), 'export function readSecret(url: string): Promise<unknown>\n')
  return examples.flatMap((code, at) =>
    [`example-${at}.mts`, `example-${at}.cts`].map((name) => {
      writeFileSync(join(project, name), code)
      return name
    }),
  )
}

/** Converts a compiled example for vitest into CommonJS that uses the globals of Jest. */
export const convertForJest = (code: string): string =>
  code
    .replace(/.*'vitest';\n/, '')
    .replaceAll(/^import (?:\* as )?(.+) from (.+);$/gm, 'const $1 = require($2)')
    .replaceAll(' as sleep', ': sleep')
