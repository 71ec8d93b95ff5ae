/** Bundles the compiled packages into one folder, with the files that they read. */

import { cpSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown, type OutputOptions, type Plugin } from 'rolldown'
import { listMutants } from './list-mutants.ts'
import { compiled, PACKAGES, readManifest, ROOT, TO } from './paths.ts'

/** An entry keeps its file name, so `new URL('./node-worker.js', import.meta.url)` finds it in the bundle, too. */
const ENTRIES = [
  'fourtwelve/dist/main.js',
  'fourtwelve/dist/index.js',
  'fourtwelve/dist/compare/workload-worker.js',
  'fourtwelve/dist/fuzz/fuzz-worker.js',
  'server/dist/cluster/node-worker.js',
  'live/dist/setup/read-disk.js',
  'mutants/dist/all-mutants.js',
  'mutants/dist/hooks.js',
].map((path) => join(PACKAGES, path))

/** Data files have other paths in the package than in a clone. An entry that is not listed fails the build. */
const locateFiles: Plugin = {
  name: 'locate-files',
  transform: {
    filter: { code: 'import.meta' },
    handler(code, id) {
      for (const [, path = ''] of code.matchAll(/new URL\('(\.[^']+\.js)', import\.meta\.url\)/g))
        if (dirname(path) !== '.' || !ENTRIES.includes(join(dirname(id), path)))
          throw new Error(`${id} loads ${path}: keep both in one folder, and add it to ENTRIES`)
      return code
        .replaceAll(/(?<=new URL\(')[./]+\/(scenarios\/|package\.json)'/g, "../$1'")
        .replaceAll(/import\.meta\.resolve\('(@fourtwelve\/page\/[\w-]+)'\)/g, (_, name: string) => {
          const file = fileURLToPath(import.meta.resolve(name))
          cpSync(file, join(TO, 'dist', basename(file)))
          return `new URL('./${basename(file)}', import.meta.url).href`
        })
    },
  },
}

async function bundle(input: string[], output: OutputOptions, plugins: Plugin[]): Promise<string[]> {
  // The root package is installed with the same bundle, so its dependencies are what the bundle leaves out.
  const { dependencies = {} } = readManifest(ROOT)
  const build = await rolldown({
    input,
    platform: 'node',
    external: new RegExp(`^(${Object.keys(dependencies).join('|')})(/|$)`),
    plugins,
    checks: { circularDependency: false },
  })
  const written = await build.write({ dir: join(TO, 'dist'), comments: { legal: true, jsdoc: false }, ...output })
  return written.output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))
}

/** Returns the paths of all bundled modules. */
export async function bundleAll(): Promise<string[]> {
  // For `require`, also in jest, which cannot load ES modules. Its threads are those of the ES module.
  const names = { entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' }
  await bundle([compiled('index.js')], { format: 'cjs', ...names }, [locateFiles])
  return bundle(ENTRIES, { format: 'esm', chunkFileNames: '[name]-[hash].js' }, [listMutants, locateFiles])
}
