/** A node that can try a request and take it back, and that notes which stored values each request reads. */

import { DEFAULT_SERVER_CONFIG, micros, nodeId, term, vaultRequest } from '@fourtwelve/protocol'
import { bootstrapCluster, bootstrapNode, step } from '@fourtwelve/vault-node'
import { createHash } from 'node:crypto'
import { createAclCache } from '../../../packages/vault/node/dist/policy/acl-cache.js'
import { route } from '../../../packages/vault/node/dist/router/router.js'
import { rebuildDerived, replaceStore } from '../../../packages/vault/node/dist/state/apply-change.js'
import { createTestCrypto } from '../../../packages/vault/node/test/test-crypto.ts'

const NOW = micros(1_767_225_600e6)

/** A place is a directory of the storage and up to two properties: `logical/ID/role/ token ttl`. */
export const PLACE_DEPTH = 2
export const directoryOf = (key) => key.slice(0, key.lastIndexOf('/') + 1)
const isRecord = (value) => typeof value === 'object' && value !== null && !Array.isArray(value)

export function createTrialNode(catalog) {
  let [requests, drawn] = [0, 0]
  // A trial draws the same bytes as the request that it varies.
  const random = (length) =>
    new Uint8Array(createHash('shake256', { outputLength: length }).update(`${requests}:${drawn++}`).digest())
  const crypto = { ...createTestCrypto(), random }
  const options = { cluster: 'test', clusterName: 'test', catalog, term: term(1), config: DEFAULT_SERVER_CONFIG }
  const { entries, unsealKey } = bootstrapCluster(options, 'root', [], NOW, crypto)
  const id = nodeId(0)
  const node = bootstrapNode({ ...options, id, nodes: [id], active: id }, entries, NOW, crypto)
  let reads = null
  watchReads(node.store, (place) => reads?.add(place))

  function send({ method, path, data, token, wrapTtl = '' }) {
    const given = method === 'GET' ? { query: data } : { body: { kind: 'json', value: data } }
    const events = [
      { kind: 'request', id: requests + 1, request: vaultRequest(method, path, { token, wrapTtl, ...given }) },
    ]
    const result = { writes: new Map(), logged: [] }
    drawn = 0
    for (const event of events)
      for (const effect of step(node, event, NOW, crypto)) {
        if (effect.kind === 'reply') result.reply = effect.response.reply
        if (effect.kind === 'audit') result.logged.push(effect.line)
        if (effect.kind === 'continue') events.push({ kind: 'continue' })
        if (effect.kind !== 'append') continue
        for (const { key, value } of effect.entries.flatMap(({ changes }) => changes)) result.writes.set(key, value)
        events.push({ kind: 'persisted', through: node.raft.log.lastIndex })
      }
    return result
  }

  return {
    unsealKey,
    findRoute: (path) => route(node, path),
    /** Returns the response and the writes, and leaves the node as it was. */
    attempt(request) {
      const [values, operations] = [[...node.store.entries()], structuredClone(node.keyOperations)]
      const result = send(request)
      if (result.writes.size > 0) replaceStore(node, values)
      node.keyOperations = operations
      node.loginFailures.clear()
      node.rateLimits.clear()
      return result
    },
    /** Returns the response, and the places that the request has read. */
    perform(request) {
      // What is cached would not be read again.
      rebuildDerived(node)
      Object.assign(node.aclCache, createAclCache())
      const places = (reads = new Set())
      const { reply } = send(request)
      reads = null
      requests += 1
      return { reply, places }
    },
  }
}

/** Copying a value as a whole is no use of its properties, so the reads of a spread are left out. */
function watchReads(store, onRead) {
  const watched = new WeakMap()
  function watch(value, place, depth) {
    if (!isRecord(value) || depth === 0 || watched.get(value) === value) return value
    let copied = null
    const proxy =
      watched.get(value) ??
      new Proxy(value, {
        getOwnPropertyDescriptor: (target, name) => Reflect.getOwnPropertyDescriptor(target, (copied = name)),
        get(target, name) {
          const isCopy = copied === name
          copied = null
          if (typeof name === 'symbol') return target[name]
          if (!isCopy) onRead(`${place} ${name}`)
          return watch(target[name], `${place} ${name}`, depth - 1)
        },
      })
    watched.set(value, proxy).set(proxy, proxy)
    return proxy
  }
  const getIn = store.getIn.bind(store)
  store.getIn = (prefix, name) => watch(getIn(prefix, name), prefix, PLACE_DEPTH)
}
