/** Creates the run's own tokens and the `given` data, and waits until every node has them. */

import type { JsonObject, VaultReply } from '@fourtwelve/protocol'
import { describeReply, encodePath, isQuotaRefusal, LOOKS, mayApplyLater, type Reply } from '@fourtwelve/real-cluster'
import { checkGivenReplies, givenRequests, type GivenRequest } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Plan } from '../plan/check-scenario.ts'
import { isNamedForJob } from '../sandbox/layout.ts'
import { DEFAULT_POLICY, writeRootPolicy } from '../sandbox/policy-text.ts'
import { Refusal } from '../sandbox/refusal.ts'
import { moveRequest, restoreBody } from '../sandbox/sandbox.ts'
import { ROOT, type SandboxedRequest, type SandboxState } from '../sandbox/state.ts'
import { enable } from '../sandbox/system-requests.ts'
import type { Connection, RemoteNode } from './connect.ts'
import { allowMs, isSuccess, readField, type Answer, type Operator, type Order } from './operator.ts'
import type { Inventory } from './inventory.ts'
import { writeRunRecord } from './run-record.ts'
import { writeRequest, type Senders } from './write-request.ts'

const SETUP_REQUEST_MS_MAX = 15_000
/** How long a node may take until a write is readable on it. */
const CATCH_UP_MS_MAX = 60_000
const POLL_MS = 20
const MARKER_PATH = 'cubbyhole/fourtwelve-marker'

export interface RunContext {
  readonly plan: Plan
  readonly connection: Connection
  readonly operator: Operator
  readonly inventory: Inventory
  readonly state: SandboxState
}

export interface Setup {
  readonly senders: Senders
  /** The replies to the requests of `given`, with aliases in place of credentials. */
  readonly given: readonly { readonly reply: VaultReply }[]
}

/** Throws UserError if the setup fails, or the signal's reason if it is aborted. No request is in flight afterward. */
export async function setUp(context: RunContext, signal: AbortSignal): Promise<Setup> {
  const { plan, operator, inventory, state, connection } = context
  const { layout, scenario } = plan
  const write = async (
    what: string,
    order: Omit<Order, 'method'> & Partial<Order>,
    note: () => (answer: Answer) => void,
  ): Promise<Reply> => {
    signal.throwIfAborted()
    const settle = note()
    const attempts: Answer[] = []
    const onAnswer = (attempt: Answer): void => void attempts.push(attempt)
    const answer = await operator.send({ method: 'POST', ...order, onAnswer }, allowMs(SETUP_REQUEST_MS_MAX, signal))
    settle(answer)
    // An attempt that was retried is a write of its own if the server may still apply it.
    for (const attempt of attempts.slice(0, -1).filter(mayApplyLater)) note()(attempt)
    signal.throwIfAborted()
    if (isSuccess(answer)) return answer
    throw new UserError(
      `${what}: ${'error' in answer ? 'the request failed:' : 'the cluster answered'} ${state.credentials.hide(describeReply(answer))}`,
    )
  }
  const writeMoved = (what: string, moved: SandboxedRequest): Promise<Reply> =>
    write(what, { path: encodePath(moved.path), body: moved.body }, () => inventory.note(moved))
  const writePolicy = (policy: string, text: string): Promise<Answer> =>
    writeMoved(`cannot write the policy ${policy}`, {
      path: `sys/policies/acl/${policy}`,
      body: { policy: text },
      creates: { policy },
    })
  const createToken = async (token: string, fields: JsonObject, note: Parameters<typeof write>[2]): Promise<string> => {
    const ttl = `${layout.tokenSeconds}s`
    const body = { ...fields, ttl, explicit_max_ttl: ttl, no_default_policy: true, display_name: layout.prefix }
    const created = readField(
      await write('cannot create a token', { path: 'auth/token/create', body, token }, note),
      'auth',
      'client_token',
    )
    if (typeof created === 'string') return created
    throw new UserError('cannot create a token: the response has none')
  }

  const endsBy = new Date(Date.now() + layout.tokenSeconds * 1000)
  const writeFirstPolicy = (accessor: string | null): Promise<Answer> =>
    writePolicy(layout.prefix, writeRunRecord({ endsBy, accessor }) + writeRootPolicy(layout))

  await writeFirstPolicy(null)
  await writePolicy(layout.defaultPolicy, DEFAULT_POLICY)
  // The run's first token is an orphan, because a child would inherit the policies of the user's entity.
  const first = {
    policies: [layout.prefix, ...[...layout.named].filter((name) => !isNamedForJob(name))],
    no_parent: true,
  }
  const parent = await createToken(operator.user.token, first, () => inventory.noteToken())
  await writeFirstPolicy(inventory.listAccessors()[0] ?? null)
  await requireOwnToken(operator, parent, layout.prefix, signal)
  const root = await createToken(parent, { policies: [layout.prefix] }, () => inventory.note({}))
  const senders = { user: operator.user.token, parent, root }
  for (const [sender, token] of Object.entries(senders))
    state.credentials.conceal(token, sender === 'root' ? ROOT : '(token)')
  if (layout.mounts.includes(layout.secret))
    await writeMoved(`cannot mount ${layout.secret.path}`, enable(layout.secret, {}, layout))
  const given: Setup['given'][number][] = []
  const sendGiven = async ({ place, key, path, complete }: GivenRequest): Promise<VaultReply> => {
    const request = complete(given, ROOT)
    if (request === null) throw new Error('checkGivenReplies refuses a response without a value to save')
    const moved = moveRequest(request, state, true)
    if (moved === null) return { status: 204, index: null, body: null }
    const { credentials, ...sent } = writeRequest({ state, senders, operator }, request, moved)
    const order = { ...sent, token: credentials?.token ?? null, isOfRoot: credentials?.namespace === null }
    const answer = await write(`${place}: ${key}: ${path}`, order, () => inventory.note(moved))
    if (moved.unwraps !== undefined && moved.unwraps !== ROOT)
      inventory.forgetWrappingToken(state.credentials.find('token', moved.unwraps))
    return { status: answer.status, index: answer.index, body: restoreBody(moved, answer.body, state) }
  }
  for (const request of givenRequests(scenario.given, scenario.values)) {
    const reply = await sendGiven(request).catch((error: unknown) => {
      // The plan could not check a value that an earlier request has saved.
      throw error instanceof Refusal ? new UserError(`${request.place}: ${request.key}: ${error.message}`) : error
    })
    given.push({ reply })
    checkGivenReplies([request], given.slice(-1))
  }
  // A new mount of KV version 2 refuses requests for a moment, on each node.
  const configs = inventory.listMounts().flatMap(({ path, type }) => (type === 'kv2' ? `${path}/config` : []))
  const problem = await awaitNodes(context, connection.nodes, root, signal, configs)
  signal.throwIfAborted()
  if (problem !== null) throw new UserError(problem)
  return { senders, given }
}

/**
 * Throws UserError if a proxy replaces the tokens of requests with its own, because the scenario would then have that
 * token's rights and cubbyhole.
 */
async function requireOwnToken(operator: Operator, token: string, policy: string, signal: AbortSignal): Promise<void> {
  const self = await operator.send(
    { method: 'GET', path: 'auth/token/lookup-self', token, isRepeatable: true },
    allowMs(SETUP_REQUEST_MS_MAX, signal),
  )
  if (!isSuccess(self)) throw new UserError(`the run's token cannot look itself up: ${describeReply(self)}`)
  const policies = readField(self, 'data', 'policies')
  if (!Array.isArray(policies) || !policies.includes(policy))
    throw new UserError(
      'the address replaces the tokens of requests, as a proxy with use_auto_auth_token = "force" does: give the addresses of the nodes',
    )
}

/**
 * Writes a marker, and waits until the nodes return it. This works with every product. Returns null or an error text.
 */
export async function awaitNodes(
  { operator, inventory }: RunContext,
  nodes: readonly RemoteNode[],
  token: string,
  signal: AbortSignal,
  ready: readonly string[] = [],
): Promise<string | null> {
  const mayGoOn = allowMs(CATCH_UP_MS_MAX, signal)
  const marker = String(performance.now())
  const settle = inventory.note({})
  const written = await operator.send(
    { method: 'POST', path: MARKER_PATH, body: { marker }, token, isRepeatable: true },
    mayGoOn,
  )
  settle(written)
  if (!isSuccess(written)) return `cannot write a marker: ${describeReply(written)}`
  const awaitNode = async (node: RemoteNode): Promise<string | null> => {
    for (const path of [MARKER_PATH, ...ready])
      for (let seen = 0; seen < (node.isShared ? LOOKS : 1);) {
        const read = await operator.readOn(node, path, token)
        const isThere = isSuccess(read) && (path !== MARKER_PATH || readField(read, 'data', 'marker') === marker)
        seen = isThere ? seen + 1 : 0
        if (isThere) continue
        if (isQuotaRefusal(read)) return `cannot read a marker: ${describeReply(read)}`
        if (!mayGoOn()) return `${node.endpoint.address} does not show a write after ${CATCH_UP_MS_MAX / 1000}s`
        await sleep(POLL_MS)
      }
    return null
  }
  return (await Promise.all(nodes.map(awaitNode))).find((problem) => problem !== null) ?? null
}
