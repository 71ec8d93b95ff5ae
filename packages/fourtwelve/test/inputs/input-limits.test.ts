/** Each command that reads YAML or JSON names the limit that a file exceeds. */

import { expect, test } from 'vitest'
import { command } from '../memory-io.ts'

const DEEP = '['.repeat(100_000) + ']'.repeat(100_000)

test.each([
  ['a scenario', 'run a', `question: ${DEEP}`, 64],
  ['the configuration of serve', 'serve --config a', `lag: ${DEEP}`, 64],
  ['Helm values', 'import a', `server:\n  ha: {}\nx: ${DEEP}`, 64],
  ['a manifest in JSON', 'import a', `{"apiVersion": "v1", "kind": "ConfigMap", "x": ${DEEP}}`, 64],
  ["a server's configuration in JSON", 'import a', `{"storage": ${DEEP}}`, 1_000],
  ['the result of a probe', 'import a', `{"kind": "fourtwelve-probe", "x": ${DEEP}}`, 1_000],
  ['a part', 'merge a', `{"kind": "sweep", "x": ${DEEP}}`, 1_000],
  ['a history', 'check a', `{"kind": "run", "x": ${DEEP}}\n`, 1_000],
])('%s that is nested too deeply is refused', async (_, line, text, levels) => {
  const { code, err } = await command(line.split(' '), { files: { a: text } })
  expect(err.replaceAll(/\s+/g, ' ')).toContain(`nested deeper than ${levels} levels`)
  expect(code).toBe(4)
})
