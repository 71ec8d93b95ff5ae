/** `fourtwelve serve` with real processes, ports, files and signals. */

import { dirError } from '@fourtwelve/files'
import { main } from 'fourtwelve/commands'
import { endSpareThreads } from '@fourtwelve/live/spare-threads'
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import type { Worker } from 'node:worker_threads'
import { describe, expect, test } from 'vitest'
import { createSharedFolder } from '../../../../../test/kit/folders.ts'
import { send } from '../../../../../test/kit/requests.ts'
import { serve } from '../../../../../test/kit/serve.ts'
import { command, memoryIo } from '../../memory-io.ts'
import { createToken, tokenStatus } from '../../vault-calls.ts'
import { BIN } from '../../start-process.ts'

const folder = createSharedFolder('fourtwelve-serve-')

describe('fourtwelve serve', () => {
  test('returns 412 from a lagging standby, and keeps the ready file until it stops', async () => {
    const file = join(folder, 'deep/ready.json')
    const { ready, end } = await serve(
      {},
      '--standbys',
      '1',
      '--lag',
      '400ms',
      '--root-token',
      'root',
      '--ready-file',
      file,
      '--balancer',
    )
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(ready)
    expect(statSync(file).mode & 0o777).toBe(0o600)
    const { n0 = '', n1 = '' } = ready.addresses
    expect([ready.vault_addr, ready.root_token]).toEqual([ready.balancer, 'root'])

    expect(
      (await send(n0, 'sys/policies/acl', { method: 'LIST', token: 'root', redirect: 'manual' })).body.data,
    ).toEqual({
      keys: ['default', 'root'],
    })
    const token = await createToken(n0, 'root')
    expect(await tokenStatus(n1, token)).toBe(412)
    expect(await tokenStatus(ready.balancer ?? '', token)).toBe(200)
    await new Promise((done) => setTimeout(done, 500))
    expect(await tokenStatus(n1, token)).toBe(200)

    const reset = await send(ready.control, '/reset', { method: 'POST' })
    expect(reset.body).toMatchObject({ root_token: 'root' })
    expect(await tokenStatus(n0, token)).toBe(403)

    expect(await end('SIGINT')).toBe(0)
    expect(existsSync(file)).toBe(false)
    await expect(send(n0, 'sys/health')).rejects.toThrow()
  })

  test('prints the warnings of Vault for `given` data', async () => {
    const given = 'given.requests=[{put: secret/data/app, body: {data: {}, colour: blue}}]'
    const { code, err } = await command(['serve', '--port', '0', '--standbys', '0', '--set', given])
    expect([code, err]).toEqual([
      0,
      `fourtwelve: --set given.requests=[{"put":"secret/data/app","body":{"data":{},"colour":"REDACTED-1"}}]: given.requests.0: warning for PUT secret/data/app: Endpoint ignored these unrecognized parameters: [colour]\n`,
    ])
  })

  test('marks errors that come from what is not simulated, and logs each kind once', async () => {
    const { ready, child, end } = await serve({}, '--standbys', '0', '--root-token', 'root')
    let log = ''
    child.stderr?.on('data', (text: Buffer) => (log += text.toString()))
    const login = (user: string) => send(ready.vault_addr, `auth/ldap/login/${user}`, { body: '{"password":"x"}' })
    for (const user of ['alice', 'bob']) {
      const { status, headers } = await login(user)
      expect([status, headers.get('X-Fourtwelve-Unsupported')]).toEqual([403, 'auth/ldap'])
    }
    expect((await send(ready.vault_addr, 'sys/health')).headers.has('X-Fourtwelve-Unsupported')).toBe(false)
    expect(await end('SIGTERM')).toBe(0)
    expect(log.split('\n')).toEqual([
      'fourtwelve: n0: not simulated: auth/ldap, requested by POST auth/ldap/login/alice',
      expect.stringContaining('grade --real-server'),
      '',
    ])
  })

  test('with new_token, forwards a request with a new token: 200 at the first attempt', async () => {
    const { ready, end } = await serve(
      {},
      '--standbys',
      '1',
      '--lag',
      '1m',
      '--root-token',
      'root',
      '--tls',
      '--set',
      'replication.allow_forwarding_via_token=new_token',
    )
    // The fetch of Node.js has no option for a CA.
    const { request } = await import('node:https')
    const ca = readFileSync(ready.ca_file ?? '', 'utf8')
    const curl = (
      node: string,
      path: string,
      token: string,
      body: string | null,
    ): Promise<{ headers: string; text: string; status: number }> =>
      new Promise((resolve, reject) => {
        const options = {
          ca,
          agent: false as const,
          method: body === null ? 'GET' : 'POST',
          headers: { 'X-Vault-Token': token },
        }
        request(`${ready.addresses[node] ?? ''}/v1/${path}`, options, (reply) => {
          let text = ''
          reply.on('data', (part: Buffer) => (text += part.toString()))
          reply.on('end', () =>
            resolve({ headers: JSON.stringify(reply.headers), text, status: reply.statusCode ?? 0 }),
          )
        })
          .on('error', reject)
          .end(body ?? undefined)
      })
    const created = await curl('n0', 'auth/token/create', 'root', '{"policies":["default"]}')
    const token = (JSON.parse(created.text) as { auth: { client_token: string } }).auth.client_token
    const first = await curl('n1', 'auth/token/lookup-self', token, null)
    expect(first.status).toBe(200)
    expect(first.headers).toContain('"x-fourtwelve-forwarded":"new-token"')
    expect(first.headers).toContain('"x-fourtwelve-served-by":"n0"')
    expect(await end('SIGTERM')).toBe(0)
    expect(existsSync(ready.ca_file ?? '')).toBe(false)
  })

  test('keeps its data and its root token after a stop and after a kill', async () => {
    const data = join(folder, 'kept')
    const flags = ['--standbys', '0', '--data-dir', data]
    const first = await serve({}, ...flags, '--root-token', 'mine')
    expect(
      (
        await send(first.ready.vault_addr, 'secret/data/a', {
          method: 'PUT',
          token: 'mine',
          body: { data: { x: 1 } },
          redirect: 'manual',
        })
      ).status,
    ).toBe(200)
    const inUse = await command(['serve', '--port', '0', ...flags])
    expect([inUse.code, inUse.err]).toEqual([
      4,
      `fourtwelve: --data-dir ${data} is in use by process ${first.child.pid}: stop it, or choose another directory\n`,
    ])
    await first.end('SIGKILL')

    const second = await serve({}, ...flags)
    expect(second.ready.root_token).toBeNull()
    expect(
      (await send(second.ready.vault_addr, 'secret/data/a', { token: 'mine', redirect: 'manual' })).body.data,
    ).toMatchObject({
      data: { x: 1 },
    })
    expect(await second.end('SIGTERM')).toBe(0)

    const other = await command(['serve', '--port', '0', ...flags, '--root-token', 'other'])
    expect([other.code, other.err]).toEqual([4, expect.stringContaining('contains a cluster with another root token')])
    const more = await command(['serve', '--port', '0', '--standbys', '1', '--data-dir', data])
    expect([more.code, more.err]).toEqual([4, expect.stringContaining('start it with --standbys 0')])
    const same = await command(['serve', '--port', '0', ...flags, '--root-token', 'mine', '--json'])
    expect([same.code, JSON.parse(same.out)]).toEqual([0, expect.objectContaining({ root_token: 'mine' })])
  })
})

describe('output of serve', () => {
  test('has addresses, exports, the root token and a warning, as vault server -dev', async () => {
    const { code, out, err } = await command([
      'serve',
      '--port',
      '0',
      '--storage',
      'memory',
      '--standbys',
      '1',
      '--root-token',
      'root',
    ])
    expect([code, err]).toEqual([0, ''])
    expect(out).toContain('For testing only: do not store real secrets.')
    expect(out).toMatch(/n1 +http:\/\/127\.0\.0\.1:\d+ +performance standby, lag up to 100ms/)
    expect(out).toMatch(
      /export VAULT_ADDR='http:\/\/127\.0\.0\.1:\d+'\n {2}export VAULT_TOKEN='root'\n\n {2}Unseal Key: [\w+/]{43}=\n {2}Root Token: root\n/,
    )
  })

  test('prints the lag between clusters, which a configuration file can set', async () => {
    const lag = '--set=lag={ default: 1s, links: { east->west: 2s } }'
    const { out } = await command(['serve', '--port=0', '--storage=memory', '--clusters=2', '--standbys=0', lag])
    expect(out).toMatch(/east->west +performance replication, lag 2s\n/)
    expect(out).toContain('"no_parent": true')
  })

  test('warns if other machines can reach the address', async () => {
    const { err } = await command([
      'serve',
      '--port',
      '0',
      '--storage',
      'memory',
      '--standbys',
      '0',
      '--host',
      '0.0.0.0',
      '--json',
    ])
    expect(err).toContain('WARNING: listening on 0.0.0.0: everyone who can reach this machine can use the cluster')
  })
})

describe('invalid options of serve', () => {
  const CONFIG = 'standbys: 1\nreplication: { allow_forwarding_via_tokn: new_token }\n'
  test.each([
    [['--standbys', '16'], 'Use an integer from 0 to 15.'],
    [['--port', '70000'], 'Use an integer from 0 (any free port) to 65535.'],
    [['--port', '65535'], 'there is no port 65536 for n1'],
    [['--port', '17120', '--control-port', '17121'], 'port 17121 is for n1 and for the control API'],
    [['--lag', '5'], '--lag 5: missing unit: write 5s or 5ms'],
    [['--lag', 'rafd'], '--lag rafd: must be a duration'],
    [['--storage', 'disk'], 'Use one of durable, nosync, memory.'],
    [['--storage', 'memory', '--data-dir', 'd'], '--storage: memory stores nothing'],
    [['--balancer', 'some'], 'Use one of plain, perfstandbyok, standbyok, worst-case.'],
    [['--balancer-port', '1'], '--balancer-port is for --balancer'],
    [['--root-token', 'a b'], '--root-token: must have 1 to 128 characters'],
    [['--data-dir', BIN], 'is a file: name a directory'],
    [['--tls-cert', 'a.pem'], '--tls-cert and --tls-key go together'],
    [['--tls-cert', 'a.pem', '--tls-key', 'b.pem'], 'a.pem cannot be read: no such file or directory'],
    [['--host', '203.0.113.1'], '203.0.113.1 is not an address of this machine'],
    [['--config', 'nope.yaml'], '--config nope.yaml: cannot be read: no such file or directory'],
    [
      ['--config', 'c.yaml'],
      'c.yaml:2:16: replication: unknown key "allow_forwarding_via_tokn" (did you mean "allow_forwarding_via_token"?)',
    ],
    [
      ['--set', 'switches.token_create=rcp'],
      '--set switches.token_create=rcp: switches.token_create: unknown value "rcp"',
    ],
    [['--uninitialized', '--root-token', 'root'], '--root-token: with --uninitialized, sys/init creates'],
    [['--uninitialized', '--set', 'given.policies={a: ""}'], 'given: with --uninitialized, the cluster starts without'],
    [['--set', 'given.policies={a: "path"}', '--port', '0'], 'given.policies.a: POST sys/policies/acl/a returned 400'],
    [['--port', '0', '--data-dir', `${BIN}/x`], 'cannot be created: '],
    [['--port', '0', '--storage', 'memory', '--standbys', '0', '--ready-file', `${BIN}/x`], 'cannot be written'],
  ])('%j print one line and exit with 4', async (flags, line) => {
    const { code, err, out } = await command(['serve', ...flags], { files: { 'c.yaml': CONFIG } })
    expect(err).toContain(line)
    // Errors of commander end with a hint to the help.
    const lines = err
      .trimEnd()
      .split('\n')
      .filter((text) => !text.startsWith('see `fourtwelve serve --help`'))
    expect([code, out, lines.length]).toEqual([4, '', 1])
  })

  test.each([
    [['--port', '65535'], 4, 0],
    [['--port', '17120', '--control-port', '17121'], 4, 0],
    [['--host', '203.0.113.1'], 4, 0],
    [['--lag', '5'], 4, 0],
    [['--config', 'nope.yaml'], 4, 0],
    [['--set', 'switches.token_create=rcp'], 4, 0],
    [['--balancer-port', '1'], 4, 0],
    [['--tls-cert', 'a.pem'], 4, 0],
    [['--data-dir', BIN], 4, 0],
    [['--port', '0', '--ready-file', `${BIN}/x`], 4, 0],
    [['--port', '0', '--storage', 'memory'], 0, 3],
  ])('%j exit with %d after starting %d threads', async (flags, code, threads) => {
    // A thread that an earlier test has left would take the place of a new one.
    await endSpareThreads()
    let started = 0
    const count = (): void => void (started += 1)
    process.on('worker', count)
    expect(await main(['serve', ...flags], { ...memoryIo(), dirError })).toBe(code)
    // The event of a thread arrives after its start.
    await new Promise((later) => setImmediate(later))
    process.off('worker', count)
    // A thread that still loads native code when the process exits can crash it.
    expect(started).toBe(threads)
  })

  test('a port in use is reported with the node that needs it', async () => {
    const other = createServer()
    await new Promise<void>((done) => other.listen(0, '127.0.0.1', done))
    const address = other.address()
    const port = typeof address === 'object' && address !== null ? address.port : 0
    const { code, err } = await command(['serve', '--port', String(port), '--standbys', '0', '--control-port', '0'])
    other.close()
    expect([code, err]).toEqual([
      4,
      `fourtwelve: port ${port} for n0 is in use: choose another, or stop the process that listens there\n`,
    ])
  })

  test('a data directory with another format is not changed', async () => {
    const data = mkdtempSync(join(folder, 'other-'))
    writeFileSync(join(data, 'cluster.json'), '{"format":99}')
    await endSpareThreads()
    const ends: number[] = []
    const watch = (thread: Worker): void => void thread.on('exit', (code) => ends.push(code))
    process.on('worker', watch)
    const { code, err } = await command(['serve', '--port', '0', '--data-dir', data])
    process.off('worker', watch)
    expect([code, err]).toEqual([4, expect.stringContaining('has format 99')])
    // Its threads had started, and exited by themselves: terminating a thread while it loads can abort the process.
    expect(ends).toEqual([0, 0, 0])
    expect(readFileSync(join(data, 'cluster.json'), 'utf8')).toBe('{"format":99}')
  })

  test('a damaged data directory is reported in one line, and not changed', async () => {
    const data = join(folder, 'damaged')
    const flags = ['serve', '--port', '0', '--standbys', '1', '--data-dir', data]
    expect((await command(flags)).code).toBe(0)
    const [cluster, disk] = [join(data, 'cluster.json'), join(data, 'n1', 'data.mdb')]
    expect(['data.mdb', 'data.mdb-lock'].map((file) => statSync(join(data, 'n1', file)).mode & 0o777)).toEqual([
      0o600, 0o600,
    ])
    const whole = { [cluster]: readFileSync(cluster), [disk]: readFileSync(disk) }
    const text = whole[cluster]?.toString() ?? ''
    const bytes = whole[disk] ?? Buffer.alloc(0)
    const damages: readonly (readonly [string, Uint8Array | string, string])[] = [
      [cluster, text.replace('"sealKey"', '"sealkey"'), 'cluster.json is incomplete'],
      [cluster, '[]', 'cluster.json is invalid'],
      [disk, '', 'data.mdb is damaged (it is not an LMDB database)'],
      [disk, Buffer.from(bytes).fill(7, 0, 4096), 'data.mdb is damaged (it is not an LMDB database)'],
      [disk, bytes.subarray(0, 3 * 4096), 'data.mdb is damaged (it ends before its data)'],
      [disk, bytes.subarray(0, bytes.length - 2 * 4096), 'data.mdb is damaged (it ends before its data)'],
    ]
    for (const [file, content, line] of damages) {
      writeFileSync(file, content)
      const { code, err } = await command(flags)
      expect([code, err.trimEnd().split('\n')]).toEqual([4, [expect.stringContaining(line)]])
      writeFileSync(file, whole[file] ?? '')
    }
    rmSync(disk)
    expect(await command(flags)).toMatchObject({ code: 4, err: expect.stringContaining('n1/data.mdb is missing') })
    writeFileSync(disk, bytes)
    expect((await command(flags)).code).toBe(0)
  })

  test.runIf(existsSync('/proc/self'))(
    'a data directory that cannot be created is reported before the start',
    async () => {
      const { code, err } = await command(['serve', '--port', '0', '--data-dir', '/proc/fourtwelve/x'])
      expect([code, err]).toEqual([
        4,
        expect.stringContaining('--data-dir /proc/fourtwelve/x cannot be created: /proc/fourtwelve'),
      ])
    },
  )

  test('an invalid certificate is reported with its file name', async () => {
    const files = { 'c.pem': 'none', 'k.pem': 'none' }
    const flags = ['serve', '--port', '0', '--tls-cert', 'c.pem', '--tls-key', 'k.pem']
    expect(await command(flags, { files })).toMatchObject({
      code: 4,
      err: expect.stringContaining('--tls-cert c.pem is not a PEM certificate'),
    })
  })
})
