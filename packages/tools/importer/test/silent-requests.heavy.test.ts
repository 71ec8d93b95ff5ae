import { checkLagErrors, totalsOf } from '@fourtwelve/comparison'
import { parseScenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { command } from '../../../fourtwelve/test/memory-io.ts'
import { describeUnreproduced } from '../../../reporting/report/src/compare/lag-errors.ts'
import { countJobs, hash, importTexts, makeToken, readSecret, send, writeSecret } from './made-up-log.ts'

/** The lines of one request, and the node that logs them. Node 0 is active. */
type Logged = readonly [node: number, lines: readonly string[]]

const [ci, app] = [makeToken('ci'), makeToken('app')]
const JOBS = 24

/** Returns the log of each node. Each job has a name without digits. */
function writeLogs(gap: number, writeJob: (at: number, node: number, name: string) => readonly Logged[]) {
  const logged = Array.from({ length: JOBS }, (_, nth) =>
    writeJob(nth * gap, nth % 3, `key-${String.fromCodePoint(97 + nth)}`),
  ).flat()
  return [0, 1, 2].map((node) => logged.flatMap(([own, lines]) => (own === node ? lines : [])).join('\n'))
}

/** Returns what `compare` finds out about the lag errors of a scenario, without its search for a mitigation. */
function checkErrors(text: string) {
  const parsed = parseScenario(text.replace(/^duration: .*/m, 'duration: 100s'), { file: 'mine.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return checkLagErrors(parsed.scenario, totalsOf(runWorkload(parsed.scenario), parsed.scenario))
}

const revokeAfter = (pause: number, verb = 'revoke') =>
  writeLogs(1_000, (at, node) => {
    const { auth } = makeToken('ci', { at })
    const request = { operation: 'update', engine: 'token' }
    const data = verb === 'revoke' ? { token: auth['client_token'] } : { accessor: auth['accessor'] }
    return [
      [0, send(ci, { ...request, at, path: 'auth/token create', response: { auth } })],
      [node, send(ci, { ...request, at: at + pause, path: `auth/token ${verb}`, data })],
    ]
  })

test('compare names the revocations of new tokens that standbys have accepted as not reproduced', async () => {
  const checks = checkErrors((await importTexts(...revokeAfter(50))).text)
  expect(checks).toMatchObject([{ isSilent: true, isReproduced: false }])
  expect(describeUnreproduced(checks)).toContain('POST auth/token/revoke of ci (16 of 24)')
})

test('a revocation by accessor counts, too, but that of an old token does not', async () => {
  expect((await importTexts(...revokeAfter(50, 'revoke-accessor'))).silent).toMatchObject([
    { silent: 16, isSimulated: false },
  ])
  expect((await importTexts(...revokeAfter(20_000))).silent).toEqual([])
})

test('a log that mixes the nodes shows which revocations a standby may have accepted', async () => {
  const write = { operation: 'update', path: 'secret data/other' }
  const forwarded = [...send(app, { ...write, at: 0, error: 'please forward' }), ...send(app, { ...write, at: 3 })]
  const { silent } = await importTexts([...revokeAfter(50), ...forwarded].join('\n'))
  expect(silent).toMatchObject([{ silent: JOBS, isCertain: false, isSimulated: false }])
})

test('a request that needs a new role is at risk, but a client that polls is not', async () => {
  const logs = writeLogs(10_000, (at, node, name) => {
    const request = { operation: 'update', engine: 'pki', response: { data: { a: hash('a') } } }
    const poll = (after: number): Logged => [
      node,
      send(app, { ...request, operation: 'read', at: at + after, path: `pki roles/${name}` }),
    ]
    return [
      [0, send(ci, { ...request, at, path: `pki roles/${name}` })],
      [node, send(app, { ...request, at: at + 50, path: `pki issue/${name}` })],
      ...[1_000, 4_000, 7_000].map(poll),
    ]
  })
  const forwarded = writeSecret(ci, 0, 'other', 1).join('\n')
  const { silent } = await importTexts(`${logs[0]}\n${forwarded}`, ...logs.slice(1))
  expect(silent).toMatchObject([{ path: 'pki/issue/*', silent: 16, isSimulated: false }])
})

test('deletions that standbys accept are reported and simulated, and each is in the job of its secret', async () => {
  const logs = writeLogs(40, (at, node, name) => [
    [0, writeSecret(ci, at, `tmp/${name}`, 1)],
    [node, send(ci, { at: at + 50, operation: 'delete', path: `secret data/tmp/${name}` })],
  ])
  const imported = await importTexts(...logs)
  expect(imported).toMatchObject({ lagCount: { certain: 0 }, silent: [{ isSimulated: true }] })
  expect(countJobs(imported)).toEqual({ ci: JOBS })
  const files = Object.fromEntries(logs.map((text, node) => [`n${node}`, text]))
  const words = ['import', ...Object.keys(files), '--output', 'mine.yaml']
  expect((await command(words, { files })).out).toMatch(/warning: Standbys accepted 16 of [^]*failed silently\.\n$/)
  const { out } = await command([...words, '--verbose'], { files })
  expect(out).toMatch(/DELETE secret\/data\/tmp\/\* +16 of 24 +yes/)
})

test('the 404 after an undeletion is a stale read, and the simulation reproduces it', async () => {
  const deleted = { response: { data: { http_status_code: 404 } } }
  const logs = writeLogs(5_000, (at, node, name) => [
    [0, writeSecret(app, at, 'other', 2)],
    [0, send(ci, { at: at + 2_000, operation: 'update', path: `secret undelete/${name}` })],
    [
      node,
      node === 0
        ? readSecret(app, at + 2_020, name, 1)
        : send(app, { at: at + 2_020, path: `secret data/${name}`, ...deleted }),
    ],
  ])
  const { lagCount, log, text } = await importTexts(...logs)
  expect(lagCount?.certain).toBe(16)
  expect(log?.observed).toMatchObject({ reads: JOBS, missingReads: 16 })
  expect(checkErrors(text)).toMatchObject([{ errors: 16, isReproduced: true }])
})
