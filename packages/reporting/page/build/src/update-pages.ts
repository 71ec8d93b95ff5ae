/**
 * Builds the HTML pages when they are first needed in a clone of the repository. The npm package ships them prebuilt,
 * so its bundle leaves this file out.
 */

import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { findStep } from './build-steps.ts'

const BUILD = fileURLToPath(new URL('main.js', import.meta.url))

let isChecked = false

/** Rebuilds the HTML pages if one of their inputs has changed. The check runs only once per process. */
export function updatePages(): void {
  if (!isChecked && findStep('pages') === null) execFileSync(process.execPath, [BUILD], { stdio: 'pipe' })
  isChecked = true
}
