/** The benchmark's options. The parts that install the package run in bench.long.test.ts. */

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { startCluster } from 'fourtwelve'
import { expect, onTestFinished, test } from 'vitest'

const MAIN = new URL('../bench/dist/main.js', import.meta.url).pathname

const bench = async (flags: string): Promise<string> =>
  (await promisify(execFile)(process.execPath, [MAIN, ...flags.split(' ')])).stdout

test('--against measures any server, and reports a token that it rejects', async () => {
  const cluster = await startCluster({ standbys: 0 })
  onTestFinished(() => cluster.stop())
  const against = `--against ${cluster.url} --rounds 1 --only lookup --token`
  expect(await bench(`${against} ${cluster.token}`)).toMatch(/bare node:http server +[\d,.]+\/s +[\d,.]+\/s +\d+\.\d\d/)
  await expect(bench(`${against} wrong`)).rejects.toThrow(/returned HTTP\/1.1 403 Forbidden: .*permission denied/)
})

test.each([
  ['--rounds 0', 'Give a whole number above 0'],
  ['--part nope', 'Allowed choices are start, simulation, tokens, live'],
  ['--against vault:8200', 'Give an address such as'],
  ['--against http://127.0.0.1:1 --token t', 'Check the address'],
])('%s is an error that says what to do', async (flags, error) => {
  await expect(bench(flags)).rejects.toThrow(error)
})
