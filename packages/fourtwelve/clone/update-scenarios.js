import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readIfBuilt, ROOT } from './sources.js'

/**
 * Updates the bundle's copies of the files in `scenarios/`, so that editing a scenario does not require a new bundle.
 */
export function updateScenarios() {
  const [originals, copies] = [join(ROOT, 'scenarios'), join(ROOT, 'release/scenarios')]
  const names = [...readdirSync(originals), ...readdirSync(copies)].filter((name) => name.endsWith('.yaml'))
  for (const name of new Set(names)) {
    const [text, copy] = [readIfBuilt(join(originals, name)), join(copies, name)]
    if (text === null) rmSync(copy, { force: true })
    else if (text !== readIfBuilt(copy)) writeFileSync(copy, text)
  }
}
