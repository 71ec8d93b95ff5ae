/** The part of `surface.test.ts` whose commands start threads. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { findMissing, readReleased, RELEASES, runOnFiles, startsThreads } from './releases.ts'
import { listFields } from './surface.js'

describe.each(RELEASES)('release %s', (release) => {
  const { json } = JSON.parse(readReleased(release, 'surface.json'))
  const slow = Object.entries<string[]>(json).filter(([line]) => startsThreads(line))

  test.each(slow)('has the JSON fields of %s', async (line, fields) => {
    const { out } = await runOnFiles(release, `${line} --json`)
    expect(findMissing(fields, listFields(JSON.parse(out)))).toEqual([])
  })
})

test('fuzz --save continues a part of d0990ee', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [file, part] = [join(folder, 'part.json'), JSON.parse(readReleased('d0990ee', 'fuzz-1.part'))]
  writeFileSync(file, JSON.stringify({ ...part, finished: false }))
  const line = ['fuzz', '--seeds', '1..2', '--shard', '1/2', '--jobs', '1', '--save', file]
  expect(await runOnFiles('d0990ee', line)).toMatchObject({ code: 0 })
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject(part)
})

test('sweep --save continues a part that d0990ee saved for a file, unless the file has changed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [file, part] = [join(folder, 'part.json'), JSON.parse(readReleased('d0990ee', 'sweep-file.part'))]
  writeFileSync(file, JSON.stringify({ ...part, finished: false, points: part.points.slice(0, 1) }))
  const line = [...'sweep scenario.yaml --over lag=10ms,20ms --only none --jobs 1 --save'.split(' '), file]
  const changed = readReleased('d0990ee', 'scenario.yaml').replace('switches: {', 'switches: { failover: quick,')
  const refused = await runOnFiles('d0990ee', line, { 'scenario.yaml': Buffer.from(changed) })
  expect(refused).toMatchObject({ code: 4, err: expect.stringContaining('has another result') })
  expect(await runOnFiles('d0990ee', line)).toMatchObject({ code: 0 })
  const { points, finished } = JSON.parse(readFileSync(file, 'utf8'))
  expect([finished, points.length]).toEqual([true, 2])
  expect(points[0]).toMatchObject(part.points[0])
})
