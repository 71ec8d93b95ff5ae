/**
 * The fixture is the unedited log of a Vault 2.0.1 cluster. Role `ci` ran 40 jobs, `deploy` 20 with pauses of 200 ms
 * and 50 ms, and `service` 5 with a pause of 1.5 s.
 */

import { readFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { RequestLog } from '../src/log/request-log.ts'
import { readInputs } from '../src/read-inputs.ts'
import { countJobs, importTexts } from './made-up-log.ts'

const PACKED = readFileSync(new URL('vault-2.0.1.log.gz', import.meta.url))
const TEXT = gunzipSync(PACKED).toString()
const LINES = TEXT.trim().split('\n')
const JOBS = { ci: 40, deploy: 20, service: 5 }

const change = (write: (line: string, at: number) => string) => LINES.map(write).join('\n')
const expected = await importTexts(TEXT)

test('the log gives its jobs, with their rates and pauses', () => {
  expect(countJobs(expected)).toEqual(JOBS)
  expect(expected.clients.map(({ rate }) => Number(rate.toFixed(2)))).toEqual([1, 0.5, 0.25])
  expect(expected.text).toMatch(
    /post: "secret\/data\/deploy\/release-\$\{session\}", .* pause: \[ (?:2[0-2]0ms,? ){20}\]/,
  )
  expect(expected.text).toContain('{ get: "secret/data/deploy/release-${session}", pause: [ 54ms, ')
  expect(expected.text).toContain('observed: { jobs: 20, old_reads: 0, missing_reads: 0 }')
  expect(expected.text).toContain('{ get: secret/data/service/config, pause: 1.5s }')
  expect(expected.text).not.toMatch(/hmac|[\da-f]{16}/)
  expect(expected.warnings).toEqual([
    expect.stringContaining('No entry is known to come from a standby'),
    expect.stringContaining('the lag is a guess'),
  ])
})

test.each<[string, () => (string | Uint8Array)[]]>([
  ['in two members of gzip', () => [Buffer.concat([gzipSync(TEXT.slice(0, 9000)), gzipSync(TEXT.slice(9000))])]],
  ['backward', () => [LINES.toReversed().join('\n')]],
  ['from three nodes', () => [2, 0, 1].map((node) => LINES.filter((_, at) => at % 3 === node).join('\n'))],
  ['twice', () => [TEXT, PACKED]],
  ['from Windows', () => [Buffer.from(`\uFEFF${LINES.join('\r\n')}`, 'utf16le')]],
  ['from syslog', () => [change((line) => `Mar  1 10:00:00 host vault[1]: ${line}`)]],
  ['with braces in its prefix', () => [change((line) => `{pod="vault-0"} stdout F ${line}`)]],
  ['from Docker', () => [change((line) => JSON.stringify({ log: `${line}\n`, stream: 'stdout' }))]],
  ['with its versions as text', () => [TEXT.replaceAll(/"version":(\d+)/g, '"version":"$1"')]],
  ['through jq', () => [change((line) => JSON.stringify(JSON.parse(line), null, 2))]],
  ["between the server's lines", () => [change((line) => `[INFO] core: {a}\n{"@level":"info"}\n${line}`)]],
  ['behind the rest of a cut line', () => [change((line, at) => (at === 7 ? line.slice(0, 300) + line : line))]],
  [
    'without types of mounts, as the oldest write it',
    () => [TEXT.replaceAll(/"mount_(?:point|type)":"[^"]*",?/g, '').replaceAll(',}', '}')],
  ],
  ['without mounts, as old versions write it', () => [TEXT.replaceAll(/"mount_point":"[^"]*",/g, '')]],
])('the log gives the same scenario %s', async (_, write) => {
  expect((await importTexts(...write())).text).toBe(expected.text)
})

test('jobs with cut lines still count for their role, also without the response to their login', async () => {
  const imported = await importTexts(change((line, at) => (at > 30 && at % 11 === 0 ? line.slice(0, 500) : line)))
  expect(countJobs(imported)).toEqual(JOBS)
  expect(imported.skippedLines).toBe(43)
  expect(imported.warnings).toContainEqual(expect.stringContaining('The log lacks the login'))
})

test('an entry from an hour earlier changes no rate', async () => {
  const entry = JSON.parse(LINES.at(-1) ?? '')
  const time = new Date(Date.parse(entry.time) - 3_600_000).toISOString()
  const stray = { ...entry, time, auth: { client_token: 'a' }, request: { ...entry.request, id: 'stray' } }
  const { clients, warnings } = await importTexts(TEXT, JSON.stringify(stray))
  expect(clients.slice(0, 3).map(({ arrival }) => arrival)).toMatchObject(
    expected.clients.map(({ rate }) => ({ rate: expect.closeTo(rate, 2), burst: 1 })),
  )
  expect(warnings).toContainEqual(expect.stringContaining('1 long gap'))
})

test('a cut archive gives the jobs of its start', async () => {
  expect(countJobs(await importTexts(PACKED.subarray(0, PACKED.length / 2)))['ci']).toBeGreaterThan(10)
})

test('past the limit, the earliest requests remain, whatever the order of the lines', () => {
  const [whole, limited] = [new RequestLog(), new RequestLog(100)]
  for (const line of LINES.toReversed()) for (const log of [whole, limited]) log.add(JSON.parse(line))
  const list = (log: RequestLog) => [...log.settle().rows].map((row) => log.at(row).began)
  expect(limited.isCutOff).toBe(true)
  expect(list(limited).length).toBeGreaterThanOrEqual(50)
  expect(list(limited)).toEqual(list(whole).slice(0, list(limited).length))
})

test.each([
  ['in whole seconds', (time) => time.replace(/\.\d+/, '')],
  ['those of whole batches', (time) => time.replace(/\d\d\.\d+/, '00.123')],
])('an export whose times are %s is refused, because it would hide stale reads', async (reason, coarsen) => {
  const moveTime = (line) => {
    const { time, ...entry } = JSON.parse(line)
    return JSON.stringify({ timestamp: coarsen(time), entry })
  }
  await expect(importTexts(change(moveTime))).rejects.toThrow(reason)
})

test('entries are found after many lines of a load balancer', async () => {
  const line = '10.0.0.1 - - [05/Jan/2026:10:00:00 +0000] "GET /v1/secret/data/a HTTP/1.1" 200 48 "-" "curl/8"\n'
  expect(countJobs(await importTexts(line.repeat(3000) + TEXT))).toEqual(JOBS)
})

test.each(['', '\n'])('a last line that is cut counts as skipped (%j)', async (end) => {
  for (const cut of ['{"time":"2026', '{"type":"request",']) {
    const chunks = [Buffer.from(`${LINES[0]}\n${cut}${end}`)]
    expect((await readInputs([{ name: 'a.log', chunks }], () => undefined)).skippedLines).toBe(1)
  }
})
