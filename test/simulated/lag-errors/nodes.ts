/** An active node whose log a test can read, and standbys that have applied only a part of that log. */

import {
  DEFAULT_SERVER_CONFIGS,
  micros,
  nodeId,
  term,
  type DialectName,
  type Micros,
  type VaultReply,
  type VaultRequest,
  type WalEntry,
} from '@fourtwelve/protocol'
import { bootstrapCluster, bootstrapNode, step, type NodeEvent, type NodeState } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { createNativeRsa } from '../../../packages/runtimes/live/dist/node/native-rsa.js'
import { createTestCrypto } from '../../../packages/vault/node/test/test-crypto.ts'

export const START: Micros = micros(1_767_225_600e6)
const [ACTIVE, STANDBY] = [nodeId(0), nodeId(1)]

export function createNodes(dialect: DialectName) {
  const crypto = {
    ...createTestCrypto(),
    rsa: createNativeRsa(
      () => 0,
      () => {},
    ),
  }
  const config = DEFAULT_SERVER_CONFIGS[dialect]
  const options = { cluster: 'test', clusterName: 'test', catalog: CATALOG, term: term(1), config, active: ACTIVE }
  const { entries, unsealKey } = bootstrapCluster(options, 'root', [], START, crypto)
  let id = 0

  /** Returns the node's own reply, or null if it has asked the active node, and the entries that it has written. */
  function send(node: NodeState, request: VaultRequest, now: Micros) {
    const events: NodeEvent[] = [{ kind: 'request', id: ++id, request }]
    const written: WalEntry[] = []
    let reply: VaultReply | null = null
    for (const event of events)
      for (const effect of step(node, event, now, crypto)) {
        if (effect.kind === 'reply' && effect.id === id) reply = effect.response.reply
        if (effect.kind === 'continue') events.push({ kind: 'continue' })
        if (effect.kind !== 'append') continue
        written.push(...effect.entries)
        events.push({ kind: 'persisted', through: node.raft.log.lastIndex })
      }
    // Calls that wait and logins that have failed must not affect the next request.
    node.waiting.calls.clear()
    node.loginFailures.clear()
    return { reply, written }
  }

  return {
    entries,
    unsealKey,
    send,
    startActive: (log: readonly WalEntry[], now: Micros) =>
      bootstrapNode({ ...options, id: ACTIVE, nodes: [ACTIVE] }, log, now, crypto),
    startStandby: (log: readonly WalEntry[], now: Micros) =>
      bootstrapNode({ ...options, id: STANDBY, nodes: [ACTIVE, STANDBY] }, log, now, crypto),
  }
}
