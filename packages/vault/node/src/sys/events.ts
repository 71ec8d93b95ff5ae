/**
 * Implements `sys/events/subscribe/:type`, which starts a subscription to event notifications
 * (docs/vault/events.md#subscribing).
 */

import { isVersionAtLeast, type VaultRequest } from '@fourtwelve/protocol'
import { matchesGlob, weakBool } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { subscribe } from '../events/subscriptions.ts'
import type { Outcome } from '../messages/outcome.ts'
import { isSecondary } from '../records/replication-role.ts'
import type { NodeState } from '../state/node-state.ts'

/** The maximum number of subscribers on one node. Further subscriptions get a 503. */
const SUBSCRIBERS_MAX = 1_000
/**
 * The maximum number of `namespaces` patterns in one subscription. There is a limit because every event is matched
 * against each of them.
 */
const NAMESPACE_PATTERNS_MAX = 100

const NO_WEBSOCKET =
  'event notifications need a WebSocket client, such as `vault events subscribe`. ' +
  'serve, exec and startCluster carry WebSockets, but grade and simulate do not'

export const EVENTS_SUBSCRIBE: PathSpec = {
  path: 'events/subscribe/:type*',
  enterpriseOnly: true,
  // A standby that cannot serve this path redirects to the active node, because a WebSocket cannot be forwarded.
  redirects: true,
  forwardsUnchecked: { before: [1, 18] },
  findUnsupported,
  operations: { read: { on: 'any', handle: beginSubscription } },
}

function beginSubscription({ turn, request, mount, params }: RequestContext): Outcome {
  const { http } = request
  const [json = ''] = queryValues(http, 'json')
  if (json !== '' && 'error' in weakBool('', json)) return errorOutcome(400, `invalid parameter for JSON: ${json}`)
  if (http.isWebSocket !== true) return errorOutcome(426, NO_WEBSOCKET)
  if (needsEventsOfPrimary(turn.node)) return errorOutcome(400, 'subscribe on a node of the primary cluster')
  if (request.unsupported !== null)
    return errorOutcome(400, 'subscribe to an event type of KV, such as "kv*", with json=true and without a filter')
  const below = queryValues(http, 'namespaces').map(trimSlashes)
  if (below.length > NAMESPACE_PATTERNS_MAX)
    return errorOutcome(400, `a subscription has at most ${NAMESPACE_PATTERNS_MAX} namespaces: use a wildcard`)
  if (turn.node.events.subscriptions.size >= SUBSCRIBERS_MAX)
    return errorOutcome(503, `${turn.node.id} has ${SUBSCRIBERS_MAX} subscribers: close one, or use another node`)
  const namespacePatterns = ['', ...below].map((pattern) => trimSlashes(mount.namespace + pattern))
  subscribe(turn, { request, typePattern: typePatternOf(params), namespacePatterns })
  return { kind: 'later' }
}

function findUnsupported(node: NodeState, http: VaultRequest, params: RequestContext['params']): string | null {
  if (http.isWebSocket !== true) return 'sys/events without a WebSocket'
  if (needsEventsOfPrimary(node)) return 'sys/events on a performance secondary since Vault 1.21.5'
  const pattern = typePatternOf(params)
  const types = node.catalog.secret.flatMap(({ eventTypes = [] }) => eventTypes)
  if (!types.some((type) => matchesGlob([pattern], type))) return 'sys/events of other types than those of KV'
  if (queryValues(http, 'filter').some((filter) => filter.trim() !== '')) return 'sys/events with a filter'
  const isJson = weakBool('', queryValues(http, 'json')[0] ?? '')
  return 'error' in isJson || isJson.value ? null : 'sys/events in the protobuf format (without json=true)'
}

/** Since 1.21.5, Vault forwards the events of a primary to its secondaries, which is not simulated. */
const needsEventsOfPrimary = (node: NodeState): boolean =>
  isSecondary(node) && isVersionAtLeast(node.config.version, 1, 21, 5)

const typePatternOf = (params: RequestContext['params']): string => (params['type'] ?? '').trim()

const queryValues = ({ query }: VaultRequest, name: string): readonly string[] => [query[name] ?? []].flat()

const trimSlashes = (path: string): string =>
  path
    .split('/')
    .filter((segment) => segment !== '')
    .join('/')
