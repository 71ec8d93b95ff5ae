/**
 * One table of requests tests both standbys: the simulated node, and the one that `grade --real-server` pretends to be.
 * Every request of the table succeeds where it is served, so an error is a refusal of the node.
 */

import { readVaultHeaders } from '@fourtwelve/http'
import {
  DEFAULT_SERVER_CONFIG,
  DEFAULT_SERVER_CONFIGS,
  dialectOf,
  inconsistentFields,
  NO_INDEX,
  seconds,
  walIndex,
  type JsonObject,
  type Method,
  type ServedReply,
  type ServerConfig,
} from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { givenUser, NodeGroup, post, tokenIn, withConfig } from '../../../vault/node/test/node-group.ts'
import { decideOnNode, type NodeDecision } from '../dist/gateway/standby-rules.js'

const calm = (config: ServerConfig): ServerConfig => ({ ...config, election_timeout: withConfig({}).election_timeout })
const vault = (replication: Partial<ServerConfig['replication']>): ServerConfig =>
  calm({ ...DEFAULT_SERVER_CONFIG, replication: { ...DEFAULT_SERVER_CONFIG.replication, ...replication } })
const OPENBAO = calm(DEFAULT_SERVER_CONFIGS.openbao)
const openBao = (listener: Partial<ServerConfig['listener']>): ServerConfig => ({
  ...OPENBAO,
  listener: { ...OPENBAO.listener, ...listener },
})

const CONFIGS = {
  Vault: vault({}),
  'Vault that forwards': vault({ allow_forwarding_via_header: true, allow_forwarding_via_token: 'new_token' }),
  OpenBao: openBao({}),
  'OpenBao that forwards': openBao({
    consistency_missing_header_forward: true,
    consistency_fallback_behavior: 'forward-active-node',
  }),
}

const EVERYTHING = 'path "*" { capabilities = ["read", "update", "sudo"] }'

const PATHS: readonly (readonly [Method, string, body?: (newToken: string) => JsonObject])[] = [
  ['GET', 'auth/token/lookup-self'],
  ['GET', 'sys/leader'],
  ['GET', 'sys/health'],
  ['GET', 'sys/host-info'],
  ['GET', 'sys/ha-status'],
  ['GET', 'identity/oidc/.well-known/keys'],
  ['GET', 'sys/internal/ui/mounts/secret/a'],
  ['POST', 'auth/userpass/login/ann', () => ({ password: 'pw' })],
  ['POST', 'auth/token/lookup', (token) => ({ token })],
]

type IndexName = 'applied' | 'lacked' | 'foreign' | 'malformed'
interface Headers {
  readonly index?: readonly IndexName[]
  readonly inconsistent?: readonly string[]
  readonly forward?: string
}

const FORWARD = 'forward-active-node'
const HEADERS: readonly Headers[] = [
  {},
  { forward: 'active-node' },
  { inconsistent: [FORWARD] },
  { index: ['applied'] },
  { index: ['lacked'] },
  { index: ['foreign'] },
  { index: ['malformed'] },
  { index: ['applied', 'lacked'] },
  { index: ['lacked'], forward: 'active-node' },
  { index: ['lacked'], forward: 'elsewhere', inconsistent: [FORWARD] },
  ...[[FORWARD], ['fail'], ['await-state'], ['await-state', 'fail'], ['await-state', FORWARD], ['unknown']].map(
    (inconsistent): Headers => ({ index: ['lacked'], inconsistent }),
  ),
]

/** The real server shows these causes by writing, so the rules do not decide them. */
const FOUND_BY_WRITING = ['write', 'rpc']
/** `sys/health` reports the role of a node with these. */
const HEALTH_STATUSES = [429, 473]

function describeReply(path: string, { reply, served }: ServedReply): string {
  if (served.forwarded !== null && !FOUND_BY_WRITING.includes(served.forwarded)) return `forwards: ${served.forwarded}`
  const isHealth = path === 'sys/health' && HEALTH_STATUSES.includes(reply.status) && !reply.body?.['errors']
  // An OpenBao standby looks up the token of a body in its own data, as the gateway's second server does.
  const isFromOldData = JSON.stringify(reply.body?.['errors']) === '["bad token"]'
  return reply.status < 400 || isHealth || isFromOldData ? 'serves' : describeDecision(reply)
}

function describeDecision(decision: NodeDecision): string {
  if (decision === null) return 'serves'
  if (typeof decision === 'string') return `forwards: ${decision}`
  return `refuses: ${decision.status} ${JSON.stringify(decision.body?.['errors'])}`
}

describe.each(Object.entries(CONFIGS))('%s', (_, config) => {
  test.each(PATHS.map(([method, path, body]) => ({ method, path, body })))(
    '$method $path',
    ({ method, path, body }) => {
      const group = new NodeGroup({
        config,
        given: [...givenUser(), post('sys/policies/acl/all', { policy: EVERYTHING })],
      })
      const newToken = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['all'] } }))
      const { cluster, localIndex: created } = group.active
      const { encodeIndex, name } = dialectOf(config)
      const indexes = {
        applied: encodeIndex(group.crypto, cluster, group.founded, NO_INDEX),
        lacked: encodeIndex(group.crypto, cluster, created, NO_INDEX),
        foreign: encodeIndex(group.crypto, 'another-cluster', walIndex(1), NO_INDEX),
        malformed: 'no-index',
      }

      function decideOnBoth(
        ordinal: number,
        token: string,
        { index: names = [], inconsistent = [], forward = '' }: Headers,
      ) {
        const index = names.map((each) => indexes[each])
        const json = body?.(newToken)
        const lines = [
          ['x-vault-token', token],
          ['x-vault-forward', forward],
          ...index.map((value) => ['x-vault-index', value]),
          ...inconsistent.map((value) => ['x-vault-inconsistent', value]),
        ]
        const emulated = decideOnNode(
          {
            config,
            cluster,
            role: ordinal === 0 ? 'active' : 'performance-standby',
            localIndex: group.node(ordinal).localIndex,
            signer: group.crypto,
            findTokenIndex: (found) => (found === newToken ? created : 0),
          },
          { path, headers: readVaultHeaders(lines.flat(), name), body: Buffer.from(JSON.stringify(json ?? {})) },
        )
        const given = { token, index, forward, ...inconsistentFields(inconsistent), ...(json && { json }) }
        const id = group.begin(ordinal, group.request(method, path, given))
        group.settle()
        // The standby never catches up, so a request that waits for it ends with its timeout.
        for (let waited = 0; waited < 10 && group.responseTo(id) === null; waited++) {
          group.pass(seconds(1))
          group.settle()
        }
        const response = group.responseTo(id)
        return [describeDecision(emulated), response === null ? 'hangs' : describeReply(path, response)]
      }

      const differences: string[] = []
      for (const ordinal of [0, 1])
        for (const [age, token] of Object.entries({ old: group.rootToken, new: newToken }))
          for (const headers of HEADERS) {
            const [emulated, simulated] = decideOnBoth(ordinal, token, headers)
            if (emulated !== simulated)
              differences.push(
                `n${ordinal}, ${age} token, ${JSON.stringify(headers)}: ${emulated}, but the node ${simulated}`,
              )
          }
      expect(differences).toEqual([])
      expect(group.node(1).localIndex).toBeLessThan(created)
    },
  )
})
