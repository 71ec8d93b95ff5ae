/** Runs the commands that take long with their defaults. Other tests shorten them with flags, such as `--seeds`. */

import { ALL_MUTANTS } from '@fourtwelve/mutants'
import { startCluster } from 'fourtwelve'
import { expect, onTestFinished, test } from 'vitest'
import { prepare } from './run-with-defaults.ts'

test('`mutants` catches every mutant within half of its seeds', async () => {
  const { mutants } = JSON.parse(await prepare()('mutants --json'))
  expect(mutants).toHaveLength(ALL_MUTANTS.length)
  // Each mutant must be caught by seed 125. One that needs more could be missed after the next change to the generator.
  expect(mutants.filter(({ seed }: { seed: number }) => !(seed <= 125))).toEqual([])
})

test.each([
  ['fuzz', /^PASS /m],
  ['compare', /^Recommended/m],
  ['sweep --over lag=500ms..6s', /^go /m],
])('`%s` works without a file', async (line, expected) => {
  expect(await prepare()(line)).toMatch(expected)
})

test.each([
  ['run', 0, /^PASS /m],
  ['fuzz', 1, /^FAIL +A lag of 3\.\d+s is enough/m],
  ['compare', 0, /^Recommended/m],
])('`%s` exits with %d for the file that `init` writes', async (command, code, expected) => {
  const run = prepare()
  await run('init')
  expect(await run(`${command} scenario.yaml`, code)).toMatch(expected)
})

test('`probe` measures the lag of a cluster', async () => {
  const cluster = await startCluster({ standbys: 1, lag: '400ms' })
  onTestFinished(() => cluster.stop())
  expect(await prepare({ VAULT_TOKEN: cluster.token })(`probe ${cluster.addresses.join(' ')}`)).toContain(
    'fourtwelve compare --lag',
  )
})
