/** The model-based example fails if the live nodes have a known bug, and shrinks the failure to a few commands. */

import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

test.each([
  ['no-token-index-check', /\[hold (n\d),create a service token,read on \1 with tokens\[0\] \//, "'403 from n"],
  [
    'forwards-without-permission',
    /\[hold (n\d),create a service token,read on \1 with tokens\[0\] \//,
    "'200 from n0'",
  ],
])('the example finds %s', (mutant, counterexample, response) => {
  const env = { PATH: process.env['PATH'], NO_COLOR: '1', FOURTWELVE_MUTANT: mutant }
  const words = ['node_modules/vitest/vitest.mjs', 'run', 'examples/consistency', '-t', 'forwarding: false']
  const { stderr } = spawnSync(process.execPath, words, { env, encoding: 'utf8' })
  expect(stderr).toMatch(counterexample)
  expect(stderr).toContain(`expected ${response}`)
})
