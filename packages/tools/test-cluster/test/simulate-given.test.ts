import { simulate } from '@fourtwelve/test-cluster/fixture'
import { expect, test } from 'vitest'

const mount = { put: 'sys/mounts/team/kv', body: { type: 'kv', options: { version: '2' } } }

test.each([
  [{ secrets: { 'secret/app': { a: 'b' } } }, 'secret/data/app'],
  [{ secrets: { 'secret/team/app': { a: 'b' } } }, 'secret/data/team/app'],
  [{ requests: [mount, { put: 'team/kv/app', body: { a: 'b' } }] }, 'team/kv/data/app'],
])('the error for %j has the warning of Vault, and names %s', async (given, path) => {
  await expect(simulate({ given }, () => {})).rejects.toThrow(
    new RegExp(`returned 404 \\(Invalid path for a versioned K/V .*\\): use the path ${path}$`),
  )
})

test('a field that is undefined is left out, as JSON.stringify does', () => {
  const fields = { a: 'b', c: undefined, list: [{ d: undefined }] }
  const given = { secrets: { 'secret/data/a': fields }, requests: [{ put: 'secret/data/b', body: { data: fields } }] }
  return simulate({ given }, async ({ url, readCommitted }) => {
    await (await fetch(`${url}/v1/sys/health`)).text()
    for (const path of ['secret/data/a', 'secret/data/b'])
      expect(readCommitted(path).data).toStrictEqual({ a: 'b', list: [{}] })
  })
})

test('a secret on a missing mount of KV version 2 gets advice that works', async () => {
  await expect(simulate({ given: { secrets: { 'kv/data/app': { a: 'b' } } } }, () => {})).rejects.toThrow(
    'with body: { data: FIELDS } in `requests`, after { put: sys/mounts/kv, body: { type: kv-v2 } }',
  )
  const requests = [
    { put: 'sys/mounts/kv', body: { type: 'kv-v2' } },
    { put: 'kv/data/app', body: { data: { a: 'b' } } },
  ]
  await simulate({ given: { requests } }, async ({ url, readCommitted }) => {
    await (await fetch(`${url}/v1/sys/health`)).text()
    expect(readCommitted('kv/data/app').data).toEqual({ a: 'b' })
  })
})

test.each([
  [{ policies: { app: 'path' } }, /^simulate: given\.policies\.app: POST sys\/policies\/acl\/app returned 400/],
  [{ requests: [mount, mount] }, /^simulate: given\.requests\.1: PUT sys\/mounts\/team\/kv returned 400/],
])('the error for %j starts with the key of the rejected data', async (given, message) => {
  await expect(simulate({ given }, () => {})).rejects.toThrow(message)
})
