/**
 * Collects the errors that lag causes. It runs a sequence on the active node, and sends each request that has succeeded
 * there to standbys with older data:
 * - one for each shorter log, which lacks a new object, a change or a deletion;
 * - one for each other value that a field of an earlier write could have had until a moment ago;
 * - one for each object that could have been deleted, and created again a moment ago.
 *
 * It also sends an update of each new object, which a standby that lacks the object takes for an incomplete creation.
 */

import { micros, seconds, vaultRequest, type DialectName, type Method, type VaultRequest } from '@fourtwelve/protocol'
import { route } from '../../../packages/vault/node/dist/router/router.js'
import { applyChange } from '../../../packages/vault/node/dist/state/apply-change.js'
import { fillRequest, textAt, type Sequence, type StepRequest } from '../../real/differential/sequence.ts'
import { createNodes, START } from './nodes.ts'

export interface LagError {
  readonly method: string
  readonly path: string
  readonly status: number
  readonly errors: readonly string[]
}

const OTHER_VALUES = [true, false, 'x', '', 1, '10.0.0.0/8', { x: 'y' }, 'batch']

const typeOf = (value: unknown): string => (Array.isArray(value) ? 'string' : typeof value)

function toVaultRequest({ method, path: target, token, headers = {}, body }: StepRequest): VaultRequest {
  const [path, query] = target.split('?')
  const headerNamespace = headers['x-vault-namespace']?.replace(/\/?$/, '/') ?? ''
  return vaultRequest(method as Method, headerNamespace + path, {
    headerNamespace,
    token,
    query: Object.fromEntries(new URLSearchParams(query)),
    wrapTtl: headers['x-vault-wrap-ttl'] ?? '',
    ...(body === undefined ? {} : { body: { kind: 'json', value: body } }),
  })
}

/** Returns the log, and the requests that have succeeded. `from` and `to` are the lengths of the log around each. */
function runOnActive(nodes, sequence: Sequence) {
  const log = [...nodes.entries]
  const active = nodes.startActive(log, START)
  const given = { run: 'r1', root: 'root', unsealKey: nodes.unsealKey, peer: 'peer.invalid:1', address: 'http://n0' }
  const saved = new Map(Object.entries(given))
  const [successes, failures] = [[], []]
  let now = START
  for (const step of sequence) {
    const filled = fillRequest(step.request, saved)
    if (filled === null) continue
    now = micros(now + seconds(step.afterSeconds ?? 0))
    const [request, from] = [toVaultRequest(filled), log.length]
    const { spec } = route(active, request.path) ?? {}
    const { reply, written } = nodes.send(active, request, now)
    log.push(...written)
    if (reply === null || reply.status >= 300) {
      failures.push(`${request.method} ${request.path}: ${JSON.stringify(reply?.body)}`)
      continue
    }
    successes.push({ request, spec, now, from, to: log.length })
    for (const [name, place] of Object.entries(step.save ?? {})) {
      const value = textAt(reply.body, place)
      if (value !== null) saved.set(name, value)
    }
  }
  return { log, successes, failures }
}

/**
 * Repeats a write in other forms, and takes each back. Returns the changes of those with another value in one field,
 * and of the object's deletion. Also returns the requests that update the object without one of its fields.
 */
function varyWrite(nodes, log, { request, spec, now, from, to }) {
  if (from === to || request.method !== 'POST' || request.token !== 'root') return { changes: [], updates: [] }
  const active = nodes.startActive(log.slice(0, to), now)
  function attempt(varied: VaultRequest) {
    const before = new Map(active.store.entries())
    const { reply, written } = nodes.send(active, varied, now)
    const changes = written.flatMap((entry) => entry.changes)
    for (const { key } of changes) applyChange(active, { key, value: before.get(key) ?? null })
    return { isSuccess: reply?.status < 300, changes }
  }
  const data = request.body.value ?? {}
  const withBody = (value): VaultRequest => ({ ...request, body: { kind: 'json', value } })
  const others = Object.entries(spec?.fields ?? {}).flatMap(([field, read]) =>
    OTHER_VALUES.filter((value) => typeof value === typeOf(read({ [field]: value }, field).value)).map((value) =>
      withBody({ ...data, [field]: value }),
    ),
  )
  // The deletion of a mount or a namespace would also have deleted what later steps create in it.
  const deletions = /sys\/(?:mounts|auth|namespaces)\//.test(request.path) ? [] : [{ ...request, method: 'DELETE' }]
  const partial = Object.keys(data).map((field) =>
    Object.fromEntries(Object.entries(data).filter(([name]) => name !== field)),
  )
  return {
    changes: [...others, ...deletions].map((one) => attempt(one).changes).filter(({ length }) => length > 0),
    updates: [{}, ...partial].map(withBody).filter((one) => attempt(one).isSuccess),
  }
}

/** Calls `ask`, and returns the keys that the node has read. */
function listReads(node, ask: () => void): ReadonlySet<string> {
  const keys = new Set<string>()
  const getIn = node.store.getIn.bind(node.store)
  node.store.getIn = (prefix, name) => (keys.add(prefix + name), getIn(prefix, name))
  ask()
  delete node.store.getIn
  return keys
}

export function collectLagErrors(dialect: DialectName, sequence: Sequence, variesWrites: boolean) {
  const nodes = createNodes(dialect)
  const { log, successes, failures } = runOnActive(nodes, sequence)
  const found = new Map<string, LagError>()
  function ask(standby, { request, now }): void {
    const { reply } = nodes.send(standby, request, now)
    if (reply === null || reply.status < 400) return
    const errors = reply.body?.errors ?? reply.body?.data?.batch_results?.flatMap(({ error }) => error ?? []) ?? []
    const error = { method: request.method, path: request.path, status: reply.status, errors }
    found.set(JSON.stringify(error), error)
  }

  for (let length = nodes.entries.length; length < log.length; length++) {
    const standby = nodes.startStandby(log.slice(0, length), START)
    // Every standby returns an error status at sys/health, whether it lags or not.
    for (const success of successes)
      if (success.from > length && success.request.path !== 'sys/health') ask(standby, success)
  }

  let otherWrites = []
  for (const success of variesWrites ? successes : []) {
    const standby = nodes.startStandby(log.slice(0, success.from), START)
    const reads = listReads(standby, () => nodes.send(standby, success.request, success.now))
    for (const changes of otherWrites.filter((some) => some.some(({ key }) => reads.has(key)))) {
      const undo = changes.map((change) => ({ key: change.key, value: applyChange(standby, change) }))
      ask(standby, success)
      for (const change of undo.toReversed()) applyChange(standby, change)
    }
    const varied = varyWrite(nodes, log, success)
    for (const request of varied.updates) ask(standby, { request, now: success.now })
    // A write that the sequence has replaced since would also undo the later write.
    const written = new Set(log.slice(success.from, success.to).flatMap(({ changes }) => changes.map(({ key }) => key)))
    otherWrites = [...otherWrites.filter((changes) => !changes.some(({ key }) => written.has(key))), ...varied.changes]
  }
  return { errors: [...found.values()], successes, failures }
}
