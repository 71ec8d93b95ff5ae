import { describe, expect, test } from 'vitest'
import { command } from '../../../fourtwelve/test/memory-io.ts'
import { findChance } from '../src/lag/chance.ts'
import { countLagErrors } from '../src/lag/lag-count.ts'
import { describeRequest } from '../src/lag/lag-errors.ts'
import { readInputs } from '../src/read-inputs.ts'
import { findWorkload } from '../src/jobs/workload.ts'
import { callSelf, importTexts, logIn, makeRandom, makeToken, readSecret, send, writeSecret } from './made-up-log.ts'

type Lines = readonly string[]
/** The lines of one request, and the node that logs them. */
type Logged = readonly [node: number, lines: Lines]

const [writer, reader] = [makeToken('writer'), makeToken('reader')]
const FOUND = { response: { data: { value: 'x' } } }
const DENIED = { error: 'permission denied' }
const INVALID = { error: 'invalid request' }
const READ_ONLY = { error: 'cannot write to readonly storage' }

/** Each job has a second of its own, and a name without digits. */
const forJobs = (jobs: number, write: (at: number, node: number, name: string) => readonly Logged[]) =>
  Array.from({ length: jobs }, (_, nth) =>
    write(nth * 1_000, nth % 3, String.fromCodePoint(97 + (nth % 26), 97 + Math.floor(nth / 26))),
  ).flat()

const toFiles = (logged: readonly Logged[]) =>
  [0, 1, 2].map((node) => logged.flatMap(([own, lines]) => (own === node ? lines : [])).join('\n'))

async function countIn(texts: readonly string[], measured = 300) {
  const inputs = texts.map((text, at) => ({ name: `n${at}.log`, chunks: [Buffer.from(text)] }))
  const { log, files } = await readInputs(inputs, () => {})
  if (log !== null) log.hasIdleStandbys = texts.includes('')
  const summary = log && findWorkload(log, 10, null, { measured, guessed: 0 }).log
  if (summary === null) throw new Error('there is no log')
  const { certain, likely, kinds } = countLagErrors(summary, files)
  return { certain, likely, kinds: kinds.map((kind) => ({ ...kind, request: describeRequest(kind) })) }
}

const countErrors = (logged: readonly Logged[]) => countIn(toFiles(logged))

/** A write that arrives at `node`. A standby logs it, and then forwards it. */
function writeKey(at: number, node: number, name: string, active = 0): Logged[] {
  const request = { operation: 'update', path: `totp keys/${name}`, engine: 'totp' }
  const stored: Logged = [active, send(writer, { ...request, at: at + 3 })]
  return node === active ? [stored] : [[node, send(writer, { ...request, at, ...READ_ONLY })], stored]
}

const readCode = (at: number, name: string, result: object) =>
  send(reader, { at, path: `totp code/${name}`, engine: 'totp', ...result })

/** Node 2 lags, so it does not know a new key. */
const TOTP = forJobs(30, (at, node, name) => [
  ...writeKey(at, (node + 1) % 3, name),
  [node, readCode(at + 50, name, node === 2 ? INVALID : FOUND)],
])

/** Ordinary traffic, which shows that node 0 is active. */
const BACKGROUND = forJobs(30, (at, node, name) => [
  ...writeKey(at, node, name),
  [node, readCode(at + 900, name, FOUND)],
])

describe('lag is to blame', () => {
  test('for what standbys refuse in an engine that is not simulated, in any order of the files', async () => {
    const kind = { role: 'reader', request: 'GET totp/code/*', errors: 10, requests: 30, retried: 0 }
    expect(await countErrors(TOTP)).toMatchObject({ certain: 10, likely: 0, kinds: [kind] })
    expect(await countIn(toFiles(TOTP).toReversed())).toMatchObject({ certain: 10 })
  })

  test('for each attempt of a request that is retried with success', async () => {
    const retries = forJobs(15, (at, node, name) => (node === 2 ? [[0, readCode(at + 150, name, FOUND)]] : []))
    expect(await countErrors([...TOTP, ...retries])).toMatchObject({ certain: 10, kinds: [{ retried: 5 }] })
  })

  test('for only the excess of an error that the active node returns, too', async () => {
    const logged = forJobs(300, (at, node, name) => [
      ...writeKey(at, node, name),
      [node, readCode(at + 50, name, node === 2 || at % 10_000 === 0 ? INVALID : FOUND)],
    ])
    expect(await countErrors(logged)).toMatchObject({ certain: 90, kinds: [{ rules: ['surplus-after-write'] }] })
  })

  test('for the errors of whichever node is a standby at that time', async () => {
    const logged = forJobs(60, (at, node, name) => {
      const [active, lagging] = at < 30_000 ? [0, 2] : [2, 0]
      return [...writeKey(at, 1, name, active), [node, readCode(at + 50, name, node === lagging ? INVALID : FOUND)]]
    })
    // The last read before the new term may have come after the election.
    expect(await countErrors(logged)).toMatchObject({ certain: 19, likely: 1 })
  })

  test('for a 404 after a confirmed write, even if the client never asks the active node', async () => {
    const logged = forJobs(9, (at, node, name) => [
      [0, writeSecret(writer, at, name, 1)],
      [1, readSecret(reader, at + 20, name, node === 0 ? undefined : 1)],
    ])
    expect(await countErrors(logged)).toMatchObject({
      certain: 3,
      kinds: [{ request: 'GET secret/data/*', rules: ['proven-lack'] }],
    })
  })

  test('for the first write to a new mount, whose engine the standby does not know', async () => {
    const logged = forJobs(15, (at, node, name) => {
      const first = { at: at + 50, operation: 'update', path: `${name} first` }
      return [
        [0, send(writer, { at, operation: 'update', path: `sys mounts/${name}`, engine: 'system' })],
        node === 0
          ? [0, send(writer, first)]
          : [node, send(writer, { ...first, engine: '', error: 'unsupported path' })],
      ]
    })
    expect(await countErrors(logged)).toMatchObject({ certain: 10, kinds: [{ request: 'POST */first' }] })
  })

  test('for the first login of a new user, whom only the accepted logins name', async () => {
    const logged = forJobs(15, (at, node, name) => {
      const request = { operation: 'update', engine: 'userpass' }
      const user = makeToken(name, { at })
      const result = node === 0 ? { response: { auth: user.auth } } : { response: { data: { error: 'hashed' } } }
      const login = send(
        user,
        { ...request, at: at + 50, path: `auth/userpass login/${name}`, ...result },
        node === 0 ? user.auth : {},
      )
      return [
        [0, send(writer, { ...request, at, path: `auth/userpass users/${name}` })],
        [node, login.map((line) => line.replace(/"client_token":"[^"]*","headers"/, '"headers"'))],
      ]
    })
    expect(await countErrors(logged)).toMatchObject({ certain: 10, kinds: [{ role: 'anyone' }] })
  })

  test('for the 404 of a PATCH, which only its status shows', async () => {
    const logged = forJobs(6, (at, node, name) => {
      const data = node === 0 ? { version: 2 } : { http_status_code: 404 }
      return [
        [0, writeSecret(writer, at, name, 1)],
        [node, send(writer, { at: at + 20, operation: 'patch', path: `secret data/${name}`, response: { data } })],
      ]
    })
    expect(await countErrors(logged)).toMatchObject({ certain: 4, kinds: [{ request: 'PATCH secret/data/*' }] })
  })

  test('for a new token that a standby does not know, under the role of its login', async () => {
    const logged = forJobs(6, (at, node) => {
      const token = makeToken('ci', { at })
      const unknown = { client_token: token.auth['client_token'] }
      const read = { at: at + 20, path: 'secret data/app' }
      return [
        [0, logIn(token, at)],
        [node, node === 2 ? send(token, { ...read, ...DENIED }, unknown) : send(token, { ...read, ...FOUND })],
      ]
    })
    expect(await countErrors(logged)).toMatchObject({ certain: 2, kinds: [{ role: 'ci' }] })
    const denied = send(makeToken('ci'), { at: 7_000, path: 'secret data/app', ...DENIED })
    expect(await countErrors([...logged, [0, denied]])).toMatchObject({ certain: 2 })
  })

  test('for a 403 with a new token that the standby knows, as when it lacks the groups of the login', async () => {
    const logged = forJobs(30, (at, node) => {
      const token = makeToken('ci', { at })
      return [
        [0, logIn(token, at)],
        [node, send(token, { at: at + 20, path: 'secret data/app', ...(node === 0 ? FOUND : DENIED) })],
      ]
    })
    expect(await countErrors(logged)).toMatchObject({ certain: 20 })
  })
})

describe('lag is likely to blame', () => {
  test('in a short log, although the active node has returned the same error once', async () => {
    const typo = readCode(31_000, 'typo', INVALID)
    expect(await countErrors([...TOTP, [0, typo]])).toMatchObject({ certain: 0, likely: 10 })
  })

  test('for what only standbys refuse, although the log has no related write', async () => {
    const logged = forJobs(30, (at, node, name) => [
      [node, send(reader, { at, path: `ldap creds/${name}`, engine: 'ldap', ...(node === 0 ? FOUND : INVALID) })],
    ])
    expect(await countErrors([...BACKGROUND, ...logged])).toMatchObject({
      certain: 0,
      likely: 20,
      kinds: [{ rules: ['surplus'] }],
    })
  })
})

describe('a single refusal names the rule that blames it on lag', () => {
  const key = [[0, writeSecret(writer, 0, 'db', 1)], ...writeKey(10, 1, 'a')] as const
  const token = makeToken('ci', { at: 0 })
  const unknown = { client_token: token.auth['client_token'] }
  const withUnknownToken = send(token, { at: 50, path: 'secret data/db', ...DENIED }, unknown)
  const accepted = (node: number, name: string): Logged => [node, readCode(9_000, name, FOUND)]
  const refused = (node: number, name: string, at = 50): Logged => [node, readCode(at, name, INVALID)]
  const files: Record<string, readonly string[]> = {
    'unproven-lack': toFiles([...key, [0, logIn(token, 20)], [1, withUnknownToken]]),
    'no-control': toFiles([...key, refused(1, 'b')]),
    'close-to-write': toFiles([...key, refused(1, 'a', 900), accepted(0, 'a')]),
    'unknown-node': [toFiles([...key, refused(1, 'a'), refused(1, 'b', 8_000)]).join('\n')],
    'deciding-write': toFiles([...key, refused(1, 'a'), refused(0, 'b', 8_000)]),
  }

  test.each(Object.keys(files))('%s', async (rule) => {
    const { certain, kinds } = await countIn(files[rule])
    expect(certain ?? 0).toBe(0)
    expect(kinds).toMatchObject([{ errors: 1, rules: [rule] }])
  })
})

describe('a KV version check that is always refused after a login and a renewal', () => {
  const importChecks = (agent: string, version: number | undefined) => {
    const logged = forJobs(8, (at) => {
      const token = makeToken('agent', { at, agent })
      const check = { at: at + 20, path: 'sys internal/ui/mounts/secret/a', engine: 'system', ...DENIED }
      const refused = send(token, check, { client_token: token.auth['client_token'] })
      const reads = [...readSecret(token, at + 30, 'a', version), ...readSecret(token, at + 40, 'b', 1)]
      return [[0, [...logIn(token, at), ...callSelf(token, at + 10, 'renew'), ...refused, ...reads]]]
    })
    return importTexts(toFiles(logged).join(''))
  }
  const AGENT = 'Vault Agent Templating/2.7.2'

  test('is a likely lag error in a merged log', async () => {
    const { lagCount, text } = await importChecks('Go-http-client/1.1', 1)
    expect(lagCount).toMatchObject({ certain: null, likely: 8 })
    expect(text).toContain('\nlag_errors:')
    expect(text).not.toContain('expect: 403')
  })

  test('counts for compare only if the Agent then fails to read its secret', async () => {
    const { lagCount, text } = await importChecks(AGENT, 1)
    expect(lagCount).toMatchObject({ likely: 8, kinds: [{ isHarmless: true }] })
    expect(text).not.toContain('\nlag_errors:')
    expect((await importChecks(AGENT, undefined)).text).toContain('\nlag_errors:')
  })
})

test('a standby that logs an error and then forwards has refused nothing, unless the client sent the second request', async () => {
  const via = (port: number, lines: Lines) =>
    lines.map((line) => line.replace('"remote_a', `"remote_port":${port},"remote_a`))
  const write = (secondPort: number, delay = 5) =>
    forJobs(30, (at, node, name) => [
      ...writeKey(at, node, name),
      ...(node === 2 ? [[2, via(1002, readCode(at + 50, name, INVALID))] as const] : []),
      [node % 2, via(secondPort, readCode(at + 50 + delay, name, FOUND))],
    ])
  // No prompt match shows that standbys forward after this error, so a slow match is doubtful. That matters only if the
  // lag reaches from the write to the error.
  expect(await countIn(toFiles(write(1002, 1_600)), 20)).toMatchObject({ certain: 0, likely: 0 })
  expect(await countErrors(write(1002, 1_600))).toMatchObject({
    certain: 0,
    likely: 10,
    kinds: [{ rules: ['possible-retry'] }],
  })
  expect(await countErrors(write(1000, 1_600))).toMatchObject({ certain: 10 })
  expect(await countErrors(write(1002, 10_100))).toMatchObject({ certain: 10 })
  expect(await countErrors(write(1002))).toMatchObject({ certain: 0, likely: 0 })
  expect(await countErrors(write(1000))).toMatchObject({ certain: 10, kinds: [{ retried: 10 }] })
})

describe('lag is not to blame', () => {
  const broken = makeToken('broken')
  const cases: Record<string, (at: number, node: number, name: string) => readonly Logged[]> = {
    'errors that all nodes give': (at, node, name) => [
      [node, readCode(at + 50, name, at % 2_000 === 0 ? INVALID : FOUND)],
      [node, readSecret(reader, at + 60, 'absent')],
    ],
    'reads whose data a pipeline has removed': (at, node, name) => [
      [0, writeSecret(writer, at, name, 1)],
      [node, readSecret(reader, at + 20, name)],
    ],
    'a quota that only a standby exceeds': (at, node, name) => [
      [node, readCode(at + 50, name, node === 2 ? { error: 'request path "totp": rate limit quota exceeded' } : FOUND)],
    ],
    'a check on a standby for a secret that is created afterwards': (at, _, name) => [
      [1, readSecret(reader, at, name)],
      [0, writeSecret(reader, at + 10, name, 1)],
      [0, readSecret(reader, at + 20, name, 1)],
    ],
    'a check on a standby that a deleted secret is gone': (at, _, name) => [
      [0, writeSecret(reader, at, name, 1)],
      [0, readSecret(reader, at + 10, name, 1)],
      [0, send(reader, { at: at + 20, operation: 'delete', path: `secret metadata/${name}` })],
      [1, readSecret(reader, at + 30, name)],
    ],
    'a broken client that only uses one standby': (at, _, name) => [
      [2, send(broken, { at: at + 50, path: `totp code/${name}`, engine: 'totp', ...DENIED })],
    ],
    'a broken token on one standby, although other tokens of its role work': (() => {
      const token = makeToken('reader')
      return (at, _, name) => [[2, send(token, { at: at + 50, path: `totp code/${name}`, engine: 'totp', ...DENIED })]]
    })(),
    'a wrong path on one standby, although the same token works elsewhere': (at) => [
      [2, readCode(at + 50, 'typo', INVALID)],
    ],
    'a check on a standby before a creation that the engine logs as an update': (at, _, name) => {
      const path = `ssh roles/${name}`
      return [
        [1, send(writer, { at, path, engine: 'ssh' })],
        [0, send(writer, { at: at + 10, operation: 'update', path, engine: 'ssh' })],
        [0, send(writer, { at: at + 900, path, engine: 'ssh', ...FOUND })],
      ]
    },
    'a token that its job has revoked': (at, node) => {
      const token = makeToken('ci', { at })
      const read = { at: at + 20, path: 'secret data/app', ...DENIED }
      return at > 1_000
        ? []
        : [
            [0, logIn(token, at)],
            [0, callSelf(token, at + 10, 'revoke')],
            [node + 1, send(token, read, { client_token: token.auth['client_token'] })],
          ]
    },
  }

  test.each(Object.entries(cases))('for %s', async (_, write) => {
    expect(await countErrors([...BACKGROUND, ...forJobs(30, write)])).toEqual({ certain: 0, likely: 0, kinds: [] })
  })

  test.each([1, 2, 3])('for errors at random, with seed %i', async (seed) => {
    const random = makeRandom(seed)
    const logged = forJobs(90, (at, node, name) => [
      [node, readCode(at % 30_000, `${name}-other`, random() < 0.15 ? INVALID : FOUND)],
    ])
    expect(await countErrors([...BACKGROUND, ...logged])).toMatchObject({ certain: 0 })
  })
})

describe('which node has answered', () => {
  const files = toFiles(TOTP)

  test('is unknown in one merged file, so the errors after a write are only likely', async () => {
    expect(await countIn([files.join('\n')])).toMatchObject({ certain: null, likely: 10 })
  })

  test('is unknown if a merged log is split at random', async () => {
    const parts = [0, 1, 2].map((part) => TOTP.flatMap(([, lines], at) => (at % 3 === part ? lines : [])).join('\n'))
    expect(await countIn(parts)).toMatchObject({ certain: null, likely: 10 })
  })

  test("says nothing about lag in the active node's log alone, unless the other logs are empty", async () => {
    expect(await countIn(files.slice(0, 1))).toMatchObject({ certain: null, likely: 0 })
    expect(await countIn([...files.slice(0, 1), '', ''])).toMatchObject({ certain: 0 })
  })

  test('is unknown if the logs lack their responses', async () => {
    const requests = TOTP.map(([node, lines]): Logged => [node, lines.slice(0, 1)])
    expect(await countErrors(requests)).toMatchObject({ certain: null })
  })

  test('is known in rotated files', async () => {
    const halves = [TOTP.slice(0, 40), TOTP.slice(40)].flatMap(toFiles)
    expect(await countIn(halves)).toMatchObject({ certain: 10 })
  })

  test.each<(line: string, node: number) => string>([
    (line, node) => `[pod/vault-${node}/vault] ${line}`,
    (line, node) => `vault-${node}  | ${line}`,
    (line, node) => `Mar  1 00:00:00 vault-${node} vault[7]: ${line}`,
    (line, node) => JSON.stringify({ result: { _raw: line, host: `vault-${node}` } }),
    (line, node) => JSON.stringify({ log: line, host: 'one', kubernetes: { pod_name: `vault-${node}` } }),
    (line, node) => JSON.stringify({ _source: { ...JSON.parse(line), host: { name: `vault-${node}` } } }),
  ])('is known from the host in export %#', async (wrap) => {
    const text = TOTP.flatMap(([node, lines]) => lines.map((line) => wrap(line, node))).join('\n')
    expect(await countIn([text])).toMatchObject({ certain: 10 })
  })
})

test("the chance is that of Fisher's exact test", () => {
  // The lady who tastes tea: 17 of the 70 choices of four cups have at least three right.
  expect(findChance({ refused: 1, requests: 4 }, { refused: 3, requests: 4 })).toBeCloseTo(17 / 70, 10)
  expect(findChance({ refused: 0, requests: 0 }, { refused: 5, requests: 5 })).toBe(1)
  expect(findChance({ refused: 50_000, requests: 1e5 }, { refused: 50_000, requests: 1e5 })).toBeCloseTo(0.5, 2)
})

test('the lag errors of the log overrule a configuration that turns standby reads off', async () => {
  const config = 'storage "raft" {}\ndisable_performance_standby = true\n'
  const { server, warnings } = await importTexts(...toFiles(TOTP), config)
  expect(server).not.toHaveProperty('disable_performance_standby')
  expect(warnings).toContainEqual(expect.stringContaining('has disable_performance_standby, but the log'))
  expect((await importTexts(...toFiles(BACKGROUND), config)).server).toHaveProperty('disable_performance_standby', true)
})

test("the scenario of the active node's log alone notes that the nodes are not known", async () => {
  const files = toFiles(TOTP)
  expect((await importTexts(...files)).text).not.toContain('guessed:')
  expect((await importTexts(...files.slice(0, 1))).text).toContain('guessed: [nodes]')
})

test('import ends with the lag errors, and keeps them in its JSON and the scenario', async () => {
  const texts = toFiles(TOTP)
  const files = { ...Object.fromEntries(texts.map((text, node) => [`n${node}`, text])), merged: texts.join('\n') }
  const run = async (...words: string[]) =>
    (await command(['import', ...words], { files, env: { COLUMNS: '300' } })).out
  expect(await run('n0', 'n1', 'n2', '-o', 'mine.yaml')).toMatch(
    /lag errors +10 of \d+ requests[^]*\nreader +GET totp\/code\/\* +10 of 30 +0\n[^]*\nLag has caused 10 errors\..*\n$/,
  )
  expect(await run('n0', 'n1', 'n2', '-o', 'mine.yaml', '--verbose')).toMatch(
    /\nLag has caused 10 errors, and none of them was retried .*\n.*nothing about 412s[^]*\nreader +GET totp\/code\/\* +10 of 30 +0\n/,
  )
  expect(JSON.parse(await run('n0', 'n1', 'n2', '--json'))).toMatchObject({
    log: { lag_errors: 10, lag_error_kinds: [{ client: 'reader', error: 'invalid request', certain: true }] },
    scenario: expect.stringContaining('- { client: reader, request: GET totp/code/*, errors: 10, requests: 30'),
  })
  expect(await run('merged', '-o', 'mine.yaml')).toMatch(
    /pass\s+each\s+node's\s+log[^]*\nLag has likely caused 10 errors/,
  )
  expect(JSON.parse(await run('merged', '--json'))).toMatchObject({
    log: { lag_errors: null, likely_lag_errors: 10 },
    scenario: expect.stringContaining('certain: false'),
  })
})
