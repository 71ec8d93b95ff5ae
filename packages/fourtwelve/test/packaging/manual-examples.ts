/** Writes the TypeScript examples of the README and the manual into a project, as ES modules and as CommonJS. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** An example without imports continues an earlier one, and stands inside a test. */
const completeFragment = (code: string): string => `import { startCluster, type StartOptions } from 'fourtwelve'
import { readSecret } from './my-client.js'
declare const given: NonNullable<StartOptions['given']>
export async function example() {
${code}}
`

/** Returns the names of the files. */
export function writeExamples(root: string, project: string): readonly string[] {
  const manual = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) =>
    join('docs', name),
  )
  const examples = ['README.md', ...manual.filter((name) => name.endsWith('.md'))].flatMap((page) =>
    Array.from(
      readFileSync(join(root, page), 'utf8').matchAll(/^```(?:ts|typescript)\n([^]*?)^```/gm),
      ([, code = '']) => code,
    ),
  )
  writeFileSync(join(project, 'my-client.d.ts'), 'export function readSecret(url: string): Promise<unknown>\n')
  return examples.flatMap((code, at) =>
    [`example-${at}.mts`, `example-${at}.cts`].map((name) => {
      writeFileSync(join(project, name), /^import /m.test(code) ? code : completeFragment(code))
      return name
    }),
  )
}
