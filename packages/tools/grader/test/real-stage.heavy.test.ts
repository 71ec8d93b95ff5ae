/** Tests how `--real-server` starts, resets and guards its servers, with a small program in place of Vault. */

import { parseDebugHeaders } from '@fourtwelve/http'
import { main } from 'fourtwelve/commands'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { send } from '../../../../test/kit/requests.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { command, memoryIo } from '../../../fourtwelve/test/memory-io.ts'
import { readOptions } from '../../test-cluster/dist/simulate/options/read-options.js'
import { inspectProgram, withRealStage, type Stage } from '../dist/index.js'
import { sendSignal } from '../dist/process-tree.js'
import { isOutdated } from '../dist/real-server/old-answer.js'

const STAND_IN = fileURLToPath(new URL('real-server/stand-in-vault.mjs', import.meta.url))
const [VAULT, OPENBAO] = ['Vault v1.19.0', 'OpenBao v2.7.2']
const PATH = dirname(process.execPath)

const inspect = (VERSION: string, more: object = {}) => inspectProgram(STAND_IN, { PATH, VERSION, ...more })

/** Sends a request such as `n1 GET secret/a` to a node. */
async function ask(stage: Stage, line: string, body?: object | string, headers: object = {}) {
  const [node, method, path] = line.split(' ')
  const response = await send(stage.backendOf(node).address, path, {
    method,
    body,
    headers: { 'X-Vault-Token': 'root', 'X-Forwarded-For': '127.0.0.1', ...headers },
  })
  return {
    status: response.status,
    index: response.headers.get('X-Vault-Index'),
    served: parseDebugHeaders(node, (name) => response.headers.get(name) ?? undefined),
    ...response.body,
  }
}

function prepare(version: string, options: object = {}, env: object = {}) {
  const EVENTS = join(createFolder('fourtwelve-stand-in-'), 'events')
  writeFileSync(EVENTS, '')
  const program = inspect(version, { EVENTS, ...env })
  const { config, given } = readOptions({ dialect: program.dialect, given: { secrets: { 'secret/data/a': { n: 1 } } } })
  const warnings: string[] = []
  const usual = { tls: null, allowsOutsideSystems: false, nodes: ['n0', 'n1', 'n2'], rootToken: 'root' }
  const all = { ...usual, program, config, given, warn: (text: string) => warnings.push(text), ...options }
  return {
    warnings,
    readEvents: () => readFileSync(EVENTS, 'utf8').split('\n').slice(0, -1),
    run: (use: (stage: Stage) => Promise<unknown> = async () => undefined) => withRealStage(all, use),
  }
}

describe.skipIf(lacksOnWindows('executable scripts'))('--real-server', () => {
  test.each([
    [`${VAULT} (abc)`, { name: VAULT, dialect: 'vault', isCommunity: true }],
    ['Vault v1.18.5+ent', { dialect: 'vault', isCommunity: false }],
    [OPENBAO, { name: OPENBAO, dialect: 'openbao', isCommunity: false }],
  ])('recognizes %s', (version, program) => expect(inspect(version)).toMatchObject(program))

  test.each([
    ['is an address', ['http://127.0.0.1:8200'], VAULT],
    ['cannot be started', [`${STAND_IN}.missing`], VAULT],
    ['prints no version of Vault or OpenBao', [STAND_IN], 'Consul v1.20.0'],
    ['leave out --dialect', [STAND_IN, '--dialect', 'openbao'], VAULT],
    ['--failover real needs an election', [STAND_IN, '--failover', 'real'], VAULT],
    ['--clusters needs replication', [STAND_IN, '--clusters', '2'], VAULT],
  ])('refuses with "%s"', async (message, flags, VERSION) => {
    const env = { PATH, VERSION, COLUMNS: '1000' }
    const { code, err } = await command(['grade', '--real-server', ...flags, '--', 'true'], { env })
    expect([code, err.replaceAll(/\s+/g, ' ')]).toEqual([4, expect.stringContaining(message)])
  })

  test.each([
    ['no license', 1],
    ['address already in use', 3],
  ])('starts a server that fails with "%s" %d times', async (START_ERROR, starts) => {
    const { run, readEvents } = prepare(VAULT, {}, { START_ERROR })
    await expect(run()).rejects.toThrow(`has ended. Its last lines:\n${START_ERROR}`)
    expect(readEvents()).toHaveLength(starts)
  })

  test('sends no request to another process that has taken the port', async () => {
    const { run, readEvents } = prepare(VAULT, {}, { START_ERROR: 'address already in use', STRANGER: '1' })
    await expect(run()).rejects.toThrow('address already in use')
    expect(readEvents()).toEqual(['failed start', 'failed start', 'failed start'])
  })

  test('reports a root token that the server refuses', () =>
    expect(prepare(VAULT, { rootToken: 'a.b' }).run()).rejects.toThrow(/refuses this --root-token.*400.*a dot/))

  test('gives no verdict after its server has died', () =>
    expect(prepare(VAULT).run((stage) => ask(stage, 'n0 GET crash').catch(() => undefined))).rejects.toThrow(
      /closed|reset/i,
    ))

  test.each([
    [VAULT, 'file', { disable_mlock: true }, false],
    [OPENBAO, 'raft', {}, true],
  ])('%s runs on %s storage, is reset, and leaves nothing behind', async (version, storage, more, getsIndex) => {
    const env = { VAULT_SEAL_TYPE: 'awskms', BAO_RAFT_PATH: 'other', VAULT_LICENSE_PATH: 'license' }
    const { pid, config } = await prepare(version, {}, env).run(async (stage) => {
      const seen = await ask(stage, 'n0 GET inspect')
      expect(seen.variables.filter((name: string) => /^(?:VAULT|BAO)_/.test(name))).toEqual(['VAULT_LICENSE_PATH'])
      expect(seen.config).toMatchObject({ api_addr: stage.backendOf('n0').address, ...more })
      expect([Object.keys(seen.config.storage), seen.config.listener.tcp.tls_disable]).toEqual([[storage], true])
      await stage.save()
      await stage.reset()
      const read = await ask(stage, 'n0 GET inspect')
      expect([read.pid, read.index !== null]).toEqual([seen.pid, getsIndex])
      const { index, served } = await ask(stage, 'n0 POST secret/data/a', { n: 2 })
      expect(served).toMatchObject({ lastWritten: 2, forwarded: null })
      const { headers } = await ask(stage, 'n0 GET inspect', undefined, { 'X-Vault-Index': index })
      expect('x-vault-index' in headers).toBe(getsIndex)
      await stage.reset()
      expect(sendSignal(seen.pid, 0)).toBe(false)
      expect(await ask(stage, 'n0 GET secret/data/a')).toMatchObject({
        data: { data: { n: 1 } },
        served: { applied: 1 },
      })
      // A read that writes, and a POST that does not, each make the next reset restart the server.
      for (const line of ['n0 GET secret/creds/a', 'n0 POST inspect']) {
        const before = await ask(stage, 'n0 GET inspect')
        await ask(stage, line)
        await stage.reset()
        expect(sendSignal(before.pid, 0), line).toBe(false)
      }
      return ask(stage, 'n0 GET inspect')
    })
    expect([sendSignal(pid, 0), existsSync(dirname(config.storage[storage].path))]).toEqual([false, false])
  })

  test('imitates a lagging standby', () =>
    prepare(VAULT).run(async (stage) => {
      await ask(stage, 'n0 POST secret/encrypt/old')
      await stage.save()
      await stage.hold('n1')
      expect(await ask(stage, 'n1 GET secret/data/a')).toMatchObject({ served: { servedBy: 'n1', applied: 1 } })
      const written = await ask(stage, 'n1 POST secret/data/a', { n: 2 })
      expect(written.served).toMatchObject({
        servedBy: 'n0',
        forwarded: 'write',
        lastWritten: 2,
        keys: [2],
        nodeApplied: 1,
      })
      const { auth } = await ask(stage, 'n0 POST auth/userpass/login/ci')
      await ask(stage, 'n0 POST secret/encrypt/new')
      await ask(stage, 'n0 POST secret/data/b', { n: 1 })

      const stale = { data: { data: { n: 1 } }, served: { servedBy: 'n1', applied: 1, keys: [2] } }
      expect(await ask(stage, 'n1 GET secret/data/a')).toMatchObject(stale)
      expect(await ask(stage, 'n2 GET secret/data/a')).toMatchObject({ data: { n: 2 }, served: { applied: 5 } })
      expect((await ask(stage, 'n1 GET secret/data?list=true')).served.keys).toEqual([2, 3, 4, 5])
      const random = await ask(stage, 'n1 POST secret/encrypt/old')
      expect([random.served.servedBy, random.served.keys]).toEqual(['n1', undefined])
      for (const _ of ['a missing key is created', 'and removed again'])
        expect((await ask(stage, 'n1 POST secret/encrypt/new')).served).toMatchObject({ forwarded: 'write' })
      expect((await ask(stage, 'n1 GET sys/ha-status')).served).toMatchObject({ servedBy: 'n0', forwarded: 'always' })

      const needs = [{ 'X-Vault-Token': auth.client_token }, { 'X-Vault-Index': written.index }]
      const readWith = (need: object) => ask(stage, 'n1 GET secret/data/a', undefined, need)
      const read = async () => [await readWith(needs[0]), await readWith(needs[1])]
      expect(await read()).toMatchObject(needs.map(() => ({ status: 412, index: null, served: { applied: 1 } })))
      await stage.hold('n1')
      await ask(stage, 'n0 POST auth/token/renew-self', { id: auth.client_token })
      expect(await read()).toMatchObject(needs.map(() => ({ status: 200, data: { n: 2 } })))
    }))

  test('imitates failing nodes and a rate limit', () =>
    prepare(VAULT).run(async (stage) => {
      const read = (node: string) =>
        ask(stage, `${node} GET secret/data/a`).then(
          ({ status }) => status,
          () => 'closed',
        )
      await stage.save()
      const statuses = []
      for (const condition of ['plain-standby', 'overloaded', 'normal'] as const)
        statuses.push(await stage.setCondition('n0', condition).then(() => read('n0')))
      for (const isReached of [true, false]) statuses.push(await stage.setRateLimit(isReached).then(() => read('n0')))
      expect(statuses).toEqual([500, 503, 200, 429, 200])
      await stage.stepDown('n2')
      expect(await stage.findActive()).toBe('n0')
      await stage.stepDown('n0')
      expect(await stage.findActive()).toBe('n1')
      await stage.kill('n0')
      await stage.kill('n1')
      expect([await stage.findActive(), await read('n0'), await read('n2')]).toEqual(['n2', 'closed', 200])
      await stage.reset()
      expect([await stage.findActive(), await read('n0')]).toEqual(['n0', 200])
    }))

  test('finds harm in a whole grade, and gives the token of the setup only to the program', async () => {
    const HOME = createFolder('fourtwelve-stand-in-')
    const files = { 'vault.yaml': 'given: { secrets: { secret/data/a: { n: 1 } } }' }
    const io = memoryIo({ files, env: { PATH: process.env['PATH'], HOME, XDG_STATE_HOME: HOME, VERSION: VAULT } })
    const code = `const [path, isSetup] = process.argv.slice(1), { VAULT_ADDR, VAULT_TOKEN, OWN = VAULT_TOKEN } = process.env
      const send = (method, then) => http.request(VAULT_ADDR + "/v1/" + path, { method, agent: false, headers: { "X-Vault-Token": OWN } }, then).end()
      if (isSetup || VAULT_TOKEN === "other") send("GET", (response) => response.resume().statusCode === 503 && send("DELETE"))`
    const setup = `node -e '${code}' secret/data/a setup; printf "VAULT_TOKEN=other\\nOWN=root" > "$FOURTWELVE_ENV"`
    // The setup's token is only for the program, so the check must still have the root token.
    const always = '[ "$VAULT_TOKEN $OWN" = "root root" ] || exit 127'
    const flags = ['--real-server', STAND_IN, '--config', 'vault.yaml', '--setup', setup, '--always', always]
    const argv = ['grade', ...flags, '--only', 'long-outage', '--', 'node', '-e', code, 'secret/data/a']
    const exitCode = await main(argv, { ...io, untilSignal: () => new Promise(() => undefined) })
    expect([exitCode, io.out()], io.err()).toEqual([1, expect.stringContaining('It deleted secret/data/a,')])
    expect(io.err()).not.toContain('--setup sent no request')
  })

  const DATABASE = { type: 'database' }

  test('refuses what would mislead or do harm, and warns once of each', async () => {
    const { run, warnings } = prepare(VAULT)
    await run(async (stage) => {
      for (const [line, body, headers, error] of [
        ['GET secret/data/a', undefined, { 'X-Vault-Namespace': 'team' }, 'has no namespaces'],
        ['POST sys/namespaces/team', {}, {}, 'has no namespaces'],
        ['POST sys/mounts/db', DATABASE, {}, 'add --allow-outside-systems'],
        ['POST sys/%6dounts/db', 'type=database', {}, 'add --allow-outside-systems'],
        ['POST auth/aws/config/rotate-root', {}, {}, 'do not rotate them'],
        ['GET secret/data/a', undefined, { 'X-Vault-Namespace': 'root/' }, null],
        ['POST sys/mounts/pki', { type: 'pki' }, {}, null],
        ['POST sys/mounts/pki/tune', DATABASE, {}, null],
        ['DELETE sys/mounts/pki', DATABASE, {}, null],
        ['POST secret/rotate-root', {}, {}, null],
      ] as const)
        expect((await ask(stage, `n0 ${line}`, body, headers)).errors, line).toEqual(
          error === null ? undefined : [expect.stringContaining(error)],
        )
    })
    expect(warnings).toHaveLength(3)
  })

  test('revokes the leases of outside systems, and keeps them from a standby', async () => {
    const { run, warnings, readEvents } = prepare(OPENBAO, { allowsOutsideSystems: true })
    await run(async (stage) => {
      expect((await ask(stage, 'n0 POST sys/mounts/db', DATABASE)).status).toBe(204)
      await ask(stage, 'n0 POST db/config', { password: 'pw' })
      await ask(stage, 'n0 GET db/creds/setup')
      await stage.save()
      await stage.hold('n1')
      for (const path of ['db/creds/run', 'db/creds/stuck', 'secret/creds/own']) await ask(stage, `n0 GET ${path}`)
      for (const path of ['db/config', 'sys/leases/lookup/db/?list=true'])
        expect((await ask(stage, `n1 GET ${path}`)).served.servedBy).toBe('n0')
      expect((await ask(stage, 'n1 GET secret/data/a')).served.servedBy).toBe('n1')
      expect(readEvents()).toEqual(['erased sys/expire/id/db/creds/setup', 'erased logical/db/config'])
      await stage.reset()
      expect(readEvents().slice(2)).toEqual(['revoked db/creds/run'])
      await ask(stage, 'n0 POST team/sys/mounts/db', DATABASE)
      await ask(stage, 'n0 POST db/rotate-root/a')
      expect((await ask(stage, 'n0 POST sys/mounts/a', DATABASE, { 'X-Vault-Namespace': 'team' })).status).toBe(400)
    })
    expect(readEvents().slice(3)).toEqual(['revoked db/creds/setup'])
    expect(warnings).toEqual([
      expect.stringMatching(/^the lease db\/creds\/stuck was not revoked.*the database is down/),
      expect.stringContaining('revoked only in the root namespace'),
      expect.stringContaining('do not rotate them'),
    ])
  })
})

test.each([
  [{ a: 1 }, { a: 1 }, { a: 1 }, false],
  [{ a: 0 }, { a: 1 }, { a: 1 }, true],
  [{ ttl: 7, a: 1 }, { ttl: 9, a: 1 }, { ttl: 8, a: 1 }, false],
  [{ ttl: 7, a: 0 }, { ttl: 9, a: 1 }, { ttl: 8, a: 1 }, true],
  [[7, 1], [9, 1], [8, 1], false],
  [[7], [9, 1], [8, 1], true],
])('the response %j between %j and %j is outdated: %s', (old, before, after, expected) => {
  const respond = (body: object) => ({ status: 200, headers: [], body: JSON.stringify(body) })
  expect(isOutdated(respond(old), respond(before), respond(after))).toBe(expected)
})
