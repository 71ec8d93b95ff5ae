/** The result that `bench --json -- COMMAND` of a release has saved works as `--baseline`. */

import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readProgramBaseline } from '../../packages/fourtwelve/dist/commands/bench/program/compare-runs.js'
import { findOrigin } from '../../packages/fourtwelve/dist/terminal/origin.js'
import { memoryIo } from '../../packages/fourtwelve/test/memory-io.ts'
import { startIn } from '../../packages/fourtwelve/test/start-process.ts'
import { createFolder } from '../kit/folders.ts'
import { leaveRowsToLong } from '../kit/long-tests.ts'
import { listSince, readReleased } from './releases.ts'

const RELEASES = listSince('0705eb9')

test.each(RELEASES)('each row of %s is as good as itself, and better than one with more requests', async (release) => {
  const saved = readReleased(release, 'program.ndjson')
  const { rows, version, machine, settings } = JSON.parse(saved)
  const { compare } = await readProgramBaseline({ baseline: 'saved' }, [], memoryIo({ files: { saved } }))
  const origin = { version, seed: null, machine }
  expect(rows).toHaveLength(3)
  for (const { mitigation: name, lag, standbys, sample, calibration_ms: calibrationMs } of rows) {
    const listSeverities = (changed: object) =>
      compare({ name, lag, standbys, sample: { ...sample, ...changed }, calibrationMs }, origin, settings)
        .findings.map(({ severity }) => severity)
        .filter((severity) => severity !== 'note')
    expect(listSeverities({})).toEqual([])
    expect(listSeverities({ active_requests: 9 * sample.jobs, active_squares: 81 * sample.jobs })).toEqual([
      'threshold-missed',
    ])
  }
})

test.each(leaveRowsToLong(RELEASES))('`bench` compares the same program with the result of %s', (release) => {
  const folder = createFolder('fourtwelve-release-')
  copyFileSync(join(import.meta.dirname, 'graded-client.js'), join(folder, 'graded-client.js'))
  const saved = JSON.parse(readReleased(release, 'program.ndjson'))
  // `bench` refuses a baseline from another or a slower machine, so the copy names this machine, and a very high speed.
  const rows = saved.rows.map((row: object) => ({ ...row, calibration_ms: 1 }))
  writeFileSync(join(folder, 'saved.json'), JSON.stringify({ ...saved, machine: findOrigin(null, true).machine, rows }))
  // The high tolerance keeps `bench` from adding runs until it can tell whether a time has risen.
  const flags =
    '--baseline saved.json --tolerance 100000% --json --lags 100ms --mitigation none,new-token-forwarding --jobs 2'
  const { out } = startIn(folder)(...`bench ${flags} -- node graded-client.js`.split(' '))
  const listBefore = ({ baseline }) =>
    Object.fromEntries(baseline.changes.map(({ figure, before }) => [figure, before]))
  expect(JSON.parse(out).rows.map(listBefore)).toMatchObject(
    saved.rows.map((row) => ({
      job_time_p50_ms: row.job_time_ms.p50,
      failed_share: row.failed_share,
      forwarded_share: row.forwarded_share,
      active_requests_per_job: row.active_requests_per_job,
      http_412_per_job: row.http_412_per_job,
    })),
  )
})
