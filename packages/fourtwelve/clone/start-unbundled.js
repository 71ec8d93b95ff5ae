/**
 * Compiles the sources that have changed, and starts the command from `dist` instead of the bundle. Use this for
 * debugging, because only `dist` has source maps.
 */

import module from 'node:module'
import { join } from 'node:path'
import { compileOrExit, isCompiled } from './compile.js'
import { readSources, ROOT } from './sources.js'

const sources = readSources(ROOT)
if (process.stderr.isTTY && !isCompiled(ROOT, sources))
  process.stderr.write('fourtwelve: compiling the changed source. For quick starts, run `npm run release`.\n')
await compileOrExit(sources)

// Node.js 22.8 and later can cache compiled code. The cache is kept in `dist`, because its default place is the
// temporary directory, which other users can write to.
const cache = join(ROOT, 'packages/fourtwelve/dist/.compile-cache')
const newer = /** @type {{ enableCompileCache?: (directory: string) => { directory?: string } }} */ (module)
const kept = newer.enableCompileCache?.(cache).directory

// Node.js reads the source maps only of modules that it loads after this call.
if ((process.env['FOURTWELVE_DEBUG'] ?? '') !== '') process.setSourceMapsEnabled(true)

const { launch } = await import('../dist/launch.js')
void launch(process.argv.slice(2), kept).then((code) => (process.exitCode = code))
