/** A write that got no response may be applied later, so `run --against` and `cleanup` claim only what they checked. */

import { startCluster } from 'fourtwelve'
import { createServer } from 'node:http'
import { describe, expect, test, type TestContext } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { delayWrite, watchNode, type Seen } from '../../probe/test/probing.ts'
import { writeRunRecord } from '../dist/remote/run-record.js'
import { against, cleanUp, takeStock } from './against.ts'

const FAST = ['--rate', '1000', '--yes']
const REMOVED = 'All that the run created is removed'
const READ = 'steps: [{ node: active, get: secret/data/a, expect: 404 }]'
const LOG_IN = `
given: { users: { bob: { password: pw } } }
steps:
  - { node: active, post: auth/userpass/login/bob, token: none, body: { password: pw }, expect: 200 }
  - { node: active, post: auth/userpass/login/bob, token: none, body: { password: pw }, expect: 200 }`

async function start(context: TestContext) {
  const cluster = await startCluster({ standbys: 0 })
  context.onTestFinished(() => cluster.stop())
  const stock = () => takeStock(cluster.url, cluster.token)
  return { cluster, stock, before: await stock(), env: { VAULT_TOKEN: cluster.token } }
}

describe.concurrent('run --against', () => {
  test.for(['sys/policies/acl/', 'sys/mounts/'])('removes what a late write to %s creates', async (place, context) => {
    const { cluster, stock, before, env } = await start(context)
    const isLate = ({ path }: Seen) => path.startsWith(place)
    const { address, deliver } = await delayWrite(context, cluster.url, isLate, (_, path) => path.includes(place))
    const { code, text } = await against(READ, [address, ...FAST], env)
    expect([code, await deliver(), await stock()], text).toEqual([4, 204, before])
    expect(text).toContain(REMOVED)
  })

  test.for([
    ['a mount', ({ path }: Seen) => path.startsWith('sys/mounts/'), 'perhaps the mount'],
    // The policy already exists at this write, so its existence does not prove that the write was applied.
    ['the second text of a policy', ({ body }: Seen) => body.includes('# accessor'), 'perhaps the policy'],
  ] as const)('names %s that may still be written, and cleanup knows its run', async ([, isLate, what], context) => {
    const { cluster, stock, env } = await start(context)
    const { 'auth/token/accessors?list=true': _, ...before } = await stock()
    const { address, deliver } = await delayWrite(context, cluster.url, isLate)
    const { code, text } = await against(READ, [address, ...FAST], env)
    expect([code, text]).toEqual([1, expect.stringContaining(what)])
    expect(text).not.toContain(REMOVED)
    expect(await deliver()).toBe(204)
    expect((await cleanUp([cluster.url, ...FAST], env)).text).toContain('may run until')
    const words = /fourtwelve cleanup (\S+ --run \S+)/.exec(text)?.[1].split(' ') ?? []
    expect((await cleanUp([...words, ...FAST], env)).code).toBe(0)
    expect(await stock()).toMatchObject(before)
  })

  test.for([
    [503, 'upstream connect error', false],
    [503, '{"errors":[{"message":"upstream reset"}]}', false],
    [408, '', false],
    [503, '{"errors":["Vault is sealed"]}', true],
  ] as const)('trusts only an error of the server itself: %s %s', async ([status, body, isRemoved], context) => {
    const { cluster, env } = await start(context)
    let writes = 0
    const create = (listener) =>
      createServer((incoming, response) => {
        const isFirst = incoming.method === 'POST' && incoming.url?.includes('sys/mounts/') && ++writes === 1
        if (isFirst) response.writeHead(status).end(body)
        else listener(incoming, response)
      })
    const { address } = await watchNode(context, cluster.url, { create })
    const { code, text } = await against(READ, [address, ...FAST], env)
    expect([code, text.includes(REMOVED), text.includes('perhaps the mount')], text).toEqual([
      Number(!isRemoved),
      isRemoved,
      !isRemoved,
    ])
  })

  test('removes the entity of a login that arrives just before its auth method is removed', async (context) => {
    const { cluster, stock, before, env } = await start(context)
    let logins = 0
    const isLate = ({ path }: Seen) => path.includes('/login/') && ++logins === 2
    const isDue = (method: string, path: string) => method === 'DELETE' && path.includes('identity/entity/id/')
    const { address, deliver } = await delayWrite(context, cluster.url, isLate, isDue)
    const { text } = await against(LOG_IN, [address, ...FAST], env)
    expect([await deliver(), await stock()], text).toEqual([200, before])
  })
})

describe.concurrent('cleanup', () => {
  const PREFIX = 'fourtwelve-0123456789'
  const words = [...FAST, '--run', PREFIX]
  const body = { policy: 'path "a" { capabilities = ["read"] }' }

  test('also removes what appears after its listing', async (context) => {
    const { cluster, stock, before, env } = await start(context)
    const { token } = cluster
    await send(cluster.url, `sys/policies/acl/${PREFIX}`, { token, body })
    const isDue = (method: string) => method === 'DELETE'
    const { address, deliver } = await delayWrite(context, cluster.url, () => true, isDue)
    await expect(send(address, `sys/mounts/${PREFIX}/a`, { token, body: { type: 'kv' } })).rejects.toThrow()
    const { code, text } = await cleanUp([address, ...words], env)
    expect([code, await deliver(), await stock()], text).toEqual([0, 204, before])
  })

  test('does not claim to have removed a token that no record names', async (context) => {
    const { cluster, env } = await start(context)
    const { token } = cluster
    const record = writeRunRecord({ endsBy: new Date(Date.now() + 3_600_000), accessor: null })
    await send(cluster.url, `sys/policies/acl/${PREFIX}`, { token, body: { policy: record + body.policy } })
    await send(cluster.url, 'auth/token/create', { token, body: { display_name: PREFIX, policies: [PREFIX] } })
    for (const doubt of [/except\swhat\sis\sleft\sto\sexpire/, /does not search for tokens/])
      expect(await cleanUp([cluster.url, ...words], env)).toEqual({ code: 0, text: expect.stringMatching(doubt) })
  })

  test('waits for a quota that refuses its last listing', async (context) => {
    const { cluster, stock, before, env } = await start(context)
    await send(cluster.url, `sys/policies/acl/${PREFIX}`, { token: cluster.token, body })
    const { address, requests } = await watchNode(context, cluster.url, {
      refuse: () => (requests.at(-2)?.method === 'DELETE' ? 429 : null),
    })
    const { code, text } = await cleanUp([address, ...words], env)
    expect([code, await stock()], text).toEqual([0, before])
  })

  test.for([
    ['is still there', ({ method }: Seen) => (method === 'DELETE' ? 204 : null), 'keep appearing'],
    ['cannot be listed', (_: Seen, hasDeleted: boolean) => (hasDeleted ? 403 : null), 'Run cleanup again'],
  ] as const)('exits with 1 if what it has deleted %s', async ([, answer, error], context) => {
    const { cluster, env } = await start(context)
    await send(cluster.url, `sys/policies/acl/${PREFIX}`, { token: cluster.token, body })
    let hasDeleted = false
    const refuse = (seen: Seen) => {
      const status = answer(seen, hasDeleted)
      hasDeleted ||= seen.method === 'DELETE'
      return status
    }
    const { address } = await watchNode(context, cluster.url, { refuse })
    expect(await cleanUp([address, ...words], env)).toEqual({ code: 1, text: expect.stringContaining(error) })
  })
})
