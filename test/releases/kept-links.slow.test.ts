/**
 * The parts in `cf9b166-links/` are from 1.11.0, in which `--over lag` kept the lags under `lag.links`. They must still
 * merge, but never with points that replace those lags.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SWEEP_FORMAT } from '../../packages/fourtwelve/dist/sweep-results/sweep-format.js'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { createFolder } from '../kit/folders.ts'
import { readReleased, runOnFiles } from './releases.ts'

const FOLDER = 'cf9b166-links'
const SWEEP = 'sweep links.yaml --over lag=1s,2s --only none,active-only --jobs 1 --json'
const readPart = (name: string) => JSON.parse(readReleased(FOLDER, name))
const countFailed = (out: string) => JSON.parse(out).points.map(({ rows }) => rows[0].failed)

async function continuePart(line: string, part: object) {
  const file = join(createFolder('fourtwelve-release-'), 'part.json')
  writeFileSync(file, JSON.stringify(part))
  const result = await runOnFiles(FOLDER, [...line.split(' '), '--save', file])
  return { ...result, saved: readFileSync(file, 'utf8') }
}

test('the parts merge as they did, and name the lags that they kept', async () => {
  const { code, out, err } = await runOnFiles(FOLDER, 'merge sweep-1.part sweep-2.part --json')
  expect([code, err, JSON.parse(out)]).toEqual([
    0,
    '',
    { ...readPart('sweep-merged.part'), verdict: 'pass', findings: [] },
  ])
  expect((await runOnFiles(FOLDER, 'merge sweep-1.part sweep-2.part')).out).toContain('10ms on n0->n1')
})

test('a page can repeat their runs, whose `given` has the shape of that release', () => {
  const [scenario] = Object.values(SWEEP_FORMAT.schema.parse(readPart('sweep-1.part')).runs.scenarios)
  const { jobs, failed_jobs: failed } = runWorkload(scenario).measurements.counts()
  expect([jobs > 0, failed]).toEqual([true, 0])
})

/** Finishes a shard that 1.11.0 has begun, but for which it has saved no point. */
const finishEmptyPart = (shard: number) =>
  continuePart(`${SWEEP} --shard ${shard}/2`, { ...readPart(`sweep-${shard}.part`), finished: false, points: [] })

test('the same command now finds the failures that the links hid, and does not merge with an old part', async () => {
  const { out: fresh } = await runOnFiles(FOLDER, `${SWEEP} --shard 1/2`)
  const { out: continued } = await finishEmptyPart(1)
  expect(countFailed(readReleased(FOLDER, 'sweep-1.part'))).toEqual([0, 0])
  for (const [part, reason] of [
    [fresh, 'an earlier release began part 2'],
    [continued, "part 2 kept the lags of the file's links"],
  ]) {
    expect(Math.min(...countFailed(part))).toBeGreaterThan(0)
    for (const names of ['part sweep-2.part', 'sweep-2.part part'])
      expect(await runOnFiles(FOLDER, `merge ${names}`, { part })).toMatchObject({
        code: 4,
        err: expect.stringContaining(reason),
      })
  }
  const { out: second } = await runOnFiles(FOLDER, `${SWEEP} --shard 2/2`)
  const merged = await runOnFiles(FOLDER, 'merge fresh second --json', { fresh, second })
  expect(merged.out).toBe((await runOnFiles(FOLDER, SWEEP)).out)
})

test.each([1, 2])('a part with %i old points is not continued, and stays as it is', async (count) => {
  const old = readPart('sweep-1.part')
  const part = { ...old, finished: count === 2, points: old.points.slice(0, count) }
  const { code, err, saved } = await continuePart(`${SWEEP} --shard 1/2`, part)
  expect([code, err, JSON.parse(saved)]).toEqual([4, expect.stringContaining('kept the lags'), part])
})

test('a part without points continues, and so does the new part that it becomes', async () => {
  const { saved } = await finishEmptyPart(1)
  expect(JSON.parse(saved)).toMatchObject({ version: 15, points: [{ replaces_links: true }, { replaces_links: true }] })
  expect(await continuePart(`${SWEEP} --shard 1/2`, JSON.parse(saved))).toMatchObject({ code: 0, saved })
})

test('a part that had removed the links with --set continues', async () => {
  const old = readPart('sweep-without-links.part')
  const line = 'sweep links.yaml --set lag.links={} --over lag=1s,2s --only none --jobs 1 --json'
  const { code, out } = await continuePart(line, { ...old, finished: false, points: old.points.slice(0, 1) })
  expect([code, JSON.parse(out).points[0], countFailed(out)]).toEqual([
    0,
    old.points[0],
    countFailed(JSON.stringify(old)),
  ])
})
