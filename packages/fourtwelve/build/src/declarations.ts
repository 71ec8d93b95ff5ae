/** The types of the npm package. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { compiled, PACKAGES, TO, withSlashes } from './paths.ts'

/** Only the users of `anyConditions` have fast-check. For the others, its types are `any`. */
const IMPORT_FAST_CHECK = "// @ts-ignore\nimport type * as FastCheck from 'fast-check'"

/** Copies the declarations that `index.d.ts` needs, with imports that resolve in the package. */
export function copyTypes(file: string, copied: Set<string> = new Set()): void {
  if (copied.has(file)) return
  copied.add(file)
  const target = (path: string): string =>
    join(TO, 'types', withSlashes(relative(PACKAGES, path)).replace('/dist/', '/'))
  const text = readFileSync(file, 'utf8')
    .replace(/^import .* from 'fast-check'/m, IMPORT_FAST_CHECK)
    .replace(/\n?\/\/# sourceMappingURL=.*\n?$/, '\n')
    .replaceAll(/from '(?:(@fourtwelve\/[\w/-]+)|(\.[^']+)\.ts)'/g, (_, name?: string, path?: string) => {
      const from =
        name === undefined
          ? resolve(dirname(file), `${path}.d.ts`)
          : fileURLToPath(import.meta.resolve(name)).replace(/\.js$/, '.d.ts')
      copyTypes(from, copied)
      const to = withSlashes(relative(dirname(target(file)), target(from))).replace(/\.d\.ts$/, '.js')
      return `from '${to.startsWith('.') ? to : `./${to}`}'`
    })
  mkdirSync(dirname(target(file)), { recursive: true })
  writeFileSync(target(file), text)
}

/** Returns the declarations for `require`, which TypeScript resolves separately from those for `import`. */
export async function declareForRequire(): Promise<string> {
  const from = `from './fourtwelve/index.js' with { 'resolution-mode': 'import' }`
  const values = Object.keys(await import(pathToFileURL(compiled('index.js')).href))
  return [
    `import type * as module ${from}`,
    `export type * ${from}`,
    ...values
      .filter((name) => name !== 'anyConditions')
      .map((name) => `export declare const ${name}: typeof module.${name}`),
    // The types of fast-check for `require` and for `import` do not fit each other.
    IMPORT_FAST_CHECK,
    'export declare function anyConditions(bounds?: module.Bounds): FastCheck.Arbitrary<module.Conditions>',
    '',
  ].join('\n')
}
