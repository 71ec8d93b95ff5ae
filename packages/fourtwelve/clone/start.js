/**
 * Starts the command in a clone of the repository. It uses the bundle if the bundle was built from the current sources,
 * and `dist` otherwise.
 */

import { createRequire } from 'node:module'
import { isBundled, readSources, ROOT } from './sources.js'
import { updateScenarios } from './update-scenarios.js'

// The bundle has no source maps, so its stack traces cannot name the lines of the source.
const isDebugging = (process.env['FOURTWELVE_DEBUG'] ?? '') !== ''

if (!isDebugging && isBundled(ROOT, readSources(ROOT))) {
  updateScenarios()
  createRequire(import.meta.url)('../../../release/bin/fourtwelve.js')
} else void import('./start-unbundled.js')
