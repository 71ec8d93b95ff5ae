/** Runs the commands that take long with their defaults. Other tests shorten them with flags, such as `--seeds`. */

import { ALL_MUTANTS } from '@fourtwelve/mutants'
import { startCluster } from 'fourtwelve'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { launchForTest, type Environment } from '../../../../test/kit/programs.ts'

const COMMAND = fileURLToPath(new URL('../../launch.js', import.meta.url))

/** Returns a function that runs the command in a new folder, checks its exit code, and returns the output. */
function prepare(
  variables: Environment = {},
  cwd = createFolder('fourtwelve-defaults-'),
): (line: string, expectedCode?: number) => Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: cwd, ...variables }
  return async (line, expectedCode = 0) => {
    const { code, out, errors } = await launchForTest([process.execPath, COMMAND, ...line.split(' ')], { cwd, env })
      .ended
    expect(code, `${line}\n${errors}${out}`).toBe(expectedCode)
    return out
  }
}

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

test('`bench` measures its four tables', async () => {
  const folder = createFolder('fourtwelve-defaults-')
  await prepare({}, folder)('bench')
  const tables = readFileSync(join(folder, 'fourtwelve-bench/forwarding.txt'), 'utf8')
  for (const title of ['The first read', 'Capacity:', 'One request:', 'Service against batch tokens:'])
    expect(tables).toContain(title)
})

const GUIDE = readFileSync(new URL('../../../../docs/guides/benchmarks.md', import.meta.url), 'utf8')

test.each([
  ['bench deploy.yaml', /^\W*new-token-forwarding /m],
  ['bench deploy.yaml --mitigation fast-retry --over network.client=1ms,10ms,50ms', /50ms/],
  ['bench deploy.yaml --lags 50ms,200ms --mitigation fast-retry --check', /^PASS /m],
  ['sweep deploy.yaml --set clients.deploy.mitigation=fast-retry --over clients.deploy.retry.max=0..50', /works from/],
])('`%s` works as the guide to benchmarks shows it', async (line, expected) => {
  expect(GUIDE).toContain(`npx fourtwelve ${line}\n`)
  const folder = createFolder('fourtwelve-defaults-')
  writeFileSync(join(folder, 'deploy.yaml'), /^```yaml\n([^]*?)^```/m.exec(GUIDE)[1])
  expect(await prepare({}, folder)(line)).toMatch(expected)
})
