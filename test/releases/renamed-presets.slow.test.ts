/**
 * The parts in `cf9b166-presets/` are from 1.11.0. Their scenario names `go-1.0.0` beside `go`, and their command names
 * `java-retry-1.9.0`. They must continue and merge after the user has removed those endings.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { digestOf } from '../../packages/fourtwelve/dist/shards/digest.js'
import { listVersionedDigests, upgradeCommand } from '../../packages/fourtwelve/dist/shards/renamed-presets.js'
import { createFolder } from '../kit/folders.ts'
import { readReleased, runOnFiles } from './releases.ts'

const FOLDER = 'cf9b166-presets'
const RENAMED = readReleased(FOLDER, 'presets.yaml').replace('go-1.0.0', 'go')
const FLAGS = 'presets.yaml --set clients.java.mitigation=java-retry --shard 1/2 --jobs 1'
const SWEEP = `sweep ${FLAGS} --over lag=100ms,2s --only none,active-only`
const readPart = (name: string) => JSON.parse(readReleased(FOLDER, name))

async function continuePart(line: string, part: object, scenario = RENAMED) {
  const file = join(createFolder('fourtwelve-release-'), 'part.json')
  writeFileSync(file, JSON.stringify(part))
  const result = await runOnFiles(FOLDER, [...line.split(' '), '--save', file], { 'presets.yaml': scenario })
  return { ...result, continued: readFileSync(file, 'utf8') }
}

test('an unfinished sweep keeps its figures, gains the missing point, and merges with the other shard', async () => {
  const { runs: _, points, ...head } = readPart('sweep-1.part')
  // No simulation gives this number of jobs, so it shows that the saved point is not simulated again.
  const saved = { ...points[0], rows: [{ ...points[0].rows[0], jobs: 12_345 }] }
  const first = await continuePart(SWEEP, { ...head, finished: false, points: [saved] })
  expect(first.code, first.err).toBe(0)
  const { continued } = await continuePart(SWEEP, JSON.parse(first.continued))
  const { code, out, err } = await runOnFiles(FOLDER, 'merge continued sweep-2.part --json', { continued })
  expect(code, err).toBe(0)
  const other = readPart('sweep-2.part').points
  expect(JSON.parse(out).points).toMatchObject([
    { lag_ms: 100, rows: [saved.rows[0], other[0].rows[0]] },
    { lag_ms: 2_000, rows: [{ mitigation: 'none' }, other[1].rows[0]] },
  ])
})

test('an unfinished `fuzz FILE` continues, and merges with the other shard', async () => {
  const part = { ...readPart('fuzz-1.part'), finished: false }
  const { continued } = await continuePart(`fuzz ${FLAGS} --lag 0s..10ms --seeds 1..2`, part)
  const { code, out, err } = await runOnFiles(FOLDER, 'merge continued fuzz-2.part --json', { continued })
  expect(code, err).toBe(0)
  expect(JSON.parse(out)).toMatchObject({ seeds_run: 2, verdict: 'pass' })
})

test('a sweep does not continue with another preset', async () => {
  const other = readReleased(FOLDER, 'presets.yaml').replace('go-1.0.0', 'fast-retry')
  const { code, err } = await continuePart(SWEEP, readPart('sweep-1.part'), other)
  expect([code, err]).toEqual([4, expect.stringContaining('the scenario has changed')])
})

test('a digest is recognized if many clients have named the same earlier preset', () => {
  const listClients = (mitigation: string) => Array.from({ length: 40 }, () => [{ mitigation }, { mitigation: 'none' }])
  expect(listVersionedDigests(listClients('go'), 'salt')).toContain(digestOf(listClients('go-1.0.0'), 'salt'))
})

test.each([
  ['--set clients.a.mitigation=go-bare --seed 1', '--set clients.a.mitigation=go-no-retry --seed 1'],
  ["--set 'clients.a={ mitigation: go-1.0.0 }'", "--set 'clients.a={ mitigation: go }'"],
  ['go-1.0.0.yaml --mitigation index-forward', 'go-1.0.0.yaml --mitigation index-forward'],
])('the saved command %s reads as %s', (saved, today) => {
  expect(upgradeCommand(saved)).toBe(today)
})
