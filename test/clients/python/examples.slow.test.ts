/** The retries of hvac in the documentation work as they are. */

import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { build, BUILD_MS_MAX, HVAC, whyNot } from '../clients.ts'
import { shouldSkip } from '../../skip.ts'

const ROOT = new URL('../../../', import.meta.url).pathname
const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-python-'))
afterAll(() => rmSync(folder, { recursive: true }))

const isSkipped = shouldSkip(await whyNot(HVAC))

/** The only example in Python of a document. */
function exampleIn(file: string): string {
  const [, example] = /^```python\n([^]*?)^```/m.exec(readFileSync(join(ROOT, file), 'utf8')) ?? []
  if (example === undefined) throw new Error(`${file} has no example in Python`)
  return example
}

/** Runs the recipe, which defines `client`, with a new token on the standby. */
const withRecipe = (recipe: string): string => `
import os
import hvac

def new_token():
    return hvac.Client().auth.token.create(policies=["default"])["auth"]["client_token"]

def test_recipe():
    token = new_token()
    url = os.environ["FOURTWELVE_STANDBYS"].split(",")[0]
${recipe.replaceAll(/^(?=.)/gm, '    ')}
    assert client.auth.token.lookup_self()["data"]["policies"] == ["default"]
`

test.skipIf(isSkipped)(
  'the example of 412.md passes in pytest',
  async () => {
    await build(HVAC)
    writeFileSync(join(folder, 'test_example.py'), withRecipe(exampleIn('packages/vault-node/412.md')))
    const words = ['exec', '--lag', '300ms', '--', HVAC.run[0], '-m', 'pytest', '--quiet', folder]
    const output = await new Promise<string>((resolve) => {
      execFile(join(ROOT, 'node_modules/.bin/fourtwelve'), words, (_, stdout, stderr) => resolve(stdout + stderr))
    })
    expect(output).toMatch(/^1 passed/m)
  },
  BUILD_MS_MAX,
)
