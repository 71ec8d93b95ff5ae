/** Finds requests that address a KV version 2 secret without `data/`. Vault's 403 or 404 does not name that cause. */

import { asObject, isReadMethod, isSuccessStatus } from '@fourtwelve/protocol'
import { VALID_KEY } from '../model/kv-keys.ts'
import type { ReplyExpectation, RequestTemplate } from '../model/request-template.ts'
import type { Scenario } from '../model/scenario.ts'
import type { Finding } from '../problems/problem.ts'

/** Lists the mounts that have KV version 2 whenever they exist, whatever the order of the writes. */
function listVersionedMounts(writes: readonly Pick<RequestTemplate, 'path' | 'body'>[]): readonly string[] {
  const isVersioned = new Map([['secret/', true]])
  for (const { path, body } of writes) {
    if (path.endsWith('sys/remount')) return []
    const [, namespace, name] = /^(.*?)sys\/mounts\/(.+?)\/?$/.exec(path) ?? []
    if (name === undefined) continue
    const { type, options } = asObject(body)
    const isVersion2 = type === 'kv-v2' || (type === 'kv' && Number(asObject(options)['version']) === 2)
    const mount = `${namespace}${name}/`
    isVersioned.set(mount, isVersion2 && isVersioned.get(mount) !== false)
  }
  return [...isVersioned.keys()].filter((mount) => isVersioned.get(mount))
}

const expectsRejection = (expect: ReplyExpectation | null): boolean =>
  expect !== null && ((expect.error ?? expect.warning) !== null || !expect.status.every(isSuccessStatus))

export function findWrongKvPaths({ given, steps, clients }: Scenario): readonly Finding[] {
  const placed = [
    ...steps.flatMap((step, at) => (step.kind === 'request' ? [{ ...step.request, place: ['steps', at] }] : [])),
    ...clients.flatMap(({ flow }, nth) => flow.map((one, at) => ({ ...one, place: ['clients', nth, 'flow', at] }))),
  ]
  const mounts = listVersionedMounts([...given.requests, ...placed].filter(({ method }) => !isReadMethod(method)))
  return placed.flatMap(({ method, path, query, expect, place }): readonly Finding[] => {
    const mount = mounts.find((name) => `${path}/`.startsWith(name))
    const key = path.slice(mount?.length)
    if (mount === undefined || VALID_KEY.test(key) || expectsRejection(expect)) return []
    const prefix = method === 'LIST' || query['list'] === 'true' ? 'metadata' : 'data'
    const message = `${mount} is KV version 2: use the path ${mount}${prefix}/${key}, or \`expect\` the error`
    return [{ path: place, at: 'value', message, suggestion: null }]
  })
}
