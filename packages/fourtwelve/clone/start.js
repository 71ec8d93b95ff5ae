/**
 * Starts the command in a clone of the repository. It uses the bundle if the bundle was built from the current sources,
 * and `dist` otherwise.
 */

import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { isBundled, readIfBuilt, readSources, ROOT } from './sources.js'

/**
 * Updates the bundle's copies of the files in `scenarios/`, so that editing a scenario does not require a new bundle.
 */
function updateScenarios() {
  const [originals, copies] = [join(ROOT, 'scenarios'), join(ROOT, 'release/scenarios')]
  const names = [...readdirSync(originals), ...readdirSync(copies)].filter((name) => name.endsWith('.yaml'))
  for (const name of new Set(names)) {
    const [text, copy] = [readIfBuilt(join(originals, name)), join(copies, name)]
    if (text === null) rmSync(copy, { force: true })
    else if (text !== readIfBuilt(copy)) writeFileSync(copy, text)
  }
}

// The bundle has no source maps, so its stack traces cannot name the lines of the source.
const isDebugging = (process.env['FOURTWELVE_DEBUG'] ?? '') !== ''

if (!isDebugging && isBundled(ROOT, readSources(ROOT))) {
  updateScenarios()
  createRequire(import.meta.url)('../../../release/bin/fourtwelve.js')
} else void import('./start-unbundled.js')
