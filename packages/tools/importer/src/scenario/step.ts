/**
 * Generates the scenario's request for one step of a job. A request that cannot be simulated is replaced with a similar
 * one, which lag affects in the same way:
 *
 * - A login with another auth method becomes an AppRole login on the same mount.
 * - A leased secret of another engine becomes database credentials on the same mount.
 * - A wrapped login becomes the wrapped creation of a token. A wrapped write that is later unwrapped becomes a request
 *   to `sys/wrapping/wrap`, unless it creates a token or a secret ID.
 * - Any other request goes to KV: as a write if Vault stores something for it, and otherwise as a read.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { findLogin } from '../jobs/job.ts'
import type { TypicalStep } from '../jobs/kinds.ts'
import { canReach, findChangedPolicy, findEnabledMount, isKv, isWrite, type Operation } from '../log/operation.ts'
import { cleanName } from '../log/safe-text.ts'
import { namesOtherToken } from '../reads/prerequisites.ts'
import { writeMounting, writePolicyChange } from './access.ts'
import { writeDataStep, writeNewMountStep, writeRefusedStep, type DataState } from './data.ts'
import type { StepTies, Use, Written } from './flow-line.ts'
import { findLoginType, inNamespace, type Role, type Setup } from './setup.ts'
import { writeTransitStep, type TransitState } from './transit.ts'
import { WRAP_ANY_DATA, wrapResponse, writeUnwrap } from './wrapping.ts'

export interface FlowState extends TransitState, DataState {
  /** The namespace of the job's token. */
  readonly namespace: string
  /** The names of the job's own token and of its child tokens, in the order of their creation. */
  readonly tokens: string[]
  /**
   * The prefix for the names of the job's new tokens. It keeps them apart from a token that the job receives from
   * another job.
   */
  readonly prefix: string
  /** Maps the path of each new mount in the log to the mount that replaces it in the scenario. */
  readonly newMounts: Map<string, string>
  /** Whether some request looks up or unwraps a token of this job. */
  readonly passesTokenOn: boolean
  hasLease: boolean
}

interface TiedStep extends StepTies {
  readonly step: TypicalStep
  readonly at: number
}

/** Describes a login that needs a new secret ID, and the role that it logs in to. */
export interface SecretIdUse {
  readonly login: Operation
  readonly role: string
}

/** Returns a request that creates a secret ID. A standby that lacks the ID refuses the login, for any type of token. */
export const makeSecretId = ({ namespace, mount }: Operation, role: string, setup: Setup): JsonObject => ({
  post: `${setup.addMount(namespace, mount, 'approle')}/role/${role}/secret-id`,
  save: { id: 'data.secret_id' },
})

/**
 * Generates the request for a step, and where possible asks for a wrapped response if the logged request did. A request
 * that cannot be wrapped is left unwrapped, or replaced with one that can.
 */
export function writeWrappedStep(
  steps: readonly TypicalStep[],
  tied: TiedStep,
  secretId: SecretIdUse | undefined,
  role: Role,
  state: FlowState,
): Written {
  const { step, label, uses } = tied
  const { operation } = step
  const within = (request: JsonObject, path: string): JsonObject => ({
    ...request,
    post: inNamespace(state.namespace, path),
  })
  if (step.expected !== null) return writeRefusedStep({ ...step, operation: makeReachable(operation, state) }, state)
  const unwraps = step.need === 'wrapping' && tied.source?.wrappingToken !== undefined
  const written: Written =
    secretId === undefined || unwraps
      ? writeStep(steps, tied, role, state)
      : { request: makeSecretId(secretId.login, secretId.role, state.setup) }
  if (secretId !== undefined && unwraps)
    return { ...written, request: { ...written.request, save: { id: 'data.secret_id' } } }
  if (operation.isWrapped !== true || operation.action === 'login') return written
  if (secretId !== undefined || (operation.action.endsWith('child') && !unwraps)) return wrapResponse(written, label)
  if (uses.some((use) => use.need === 'wrapping' && use.operation.action.endsWith('child')))
    return wrapResponse(
      { request: within({}, 'auth/token/create'), comment: 'stands for a login', isSimilar: true },
      label,
    )
  const hasContent = ('get' in written.request || 'list' in written.request) && !('expect' in written.request)
  if (hasContent && written.request['save'] === undefined) return wrapResponse(written, label)
  if (!uses.some(({ need }) => need === 'wrapping') && operation.key !== 'wrapping/wrap')
    return { ...written, isSimilar: true }
  // The request for the lease is replaced below, so a later renewal has no lease to refer to.
  if (operation.action === 'lease') state.hasLease = false
  const request = within(WRAP_ANY_DATA, 'sys/wrapping/wrap')
  return wrapResponse({ request, isSimilar: operation.key !== 'wrapping/wrap' }, label)
}

const makeReachable = (operation: Operation, { namespace }: FlowState): Operation =>
  canReach(namespace, operation.namespace) ? operation : { ...operation, namespace }

/** Makes a request that creates a token save it under `name`. The accessor is saved too if a later request needs it. */
function saveToken(written: Written, name: string, uses: readonly Use[], tokenNamespace: string): Written {
  const hasAccessor = uses.some(({ need, operation }) => need === 'token' && operation.key.endsWith('accessor'))
  const accessor = `${name}-accessor`
  const save = { [name]: 'auth.client_token', ...(hasAccessor ? { [accessor]: 'auth.accessor' } : {}) }
  const wrote = { path: '', folder: null, token: name, tokenNamespace, ...(hasAccessor ? { accessor } : {}) }
  const isNamed = uses.some(({ need }) => need === 'token')
  return { ...written, request: { ...written.request, save }, ...(isNamed ? { wrote } : {}) }
}

/**
 * Generates the lookup or renewal of another token. If that token was not created just before, the request looks up the
 * job's own token instead.
 */
function writeTokenUse({ step, source }: TiedStep, state: FlowState): Written {
  const { key } = step.operation
  const { setup, tokens } = state
  const namespace = source?.tokenNamespace ?? state.namespace
  // The root token sends this request, because `run --against` allows no other token to use accessors.
  if (key.endsWith('accessor') && source?.accessor !== undefined)
    return {
      request: { post: inNamespace(namespace, `auth/token/${key}`), body: { accessor: `\${${source.accessor}}` } },
      token: 'root',
    }
  const verb = source?.token === undefined ? 'lookup' : key.replace('-accessor', '')
  const token = source?.token ?? tokens[step.token] ?? tokens[0]
  return {
    request: { post: inNamespace(namespace, `auth/token/${verb}`), body: { token: `\${${token}}` } },
    comment: source?.token === undefined ? 'stands for an older token' : '',
    isSimilar: verb !== key,
    ...(canReach(state.namespace, namespace) ? {} : { token: setup.addOldToken() }),
  }
}

function writeStep(steps: readonly TypicalStep[], tied: TiedStep, role: Role, state: FlowState): Written {
  const { step, at, handed, source, uses } = tied
  const { operation } = step
  const { action, engine, mount, key } = operation
  const { setup, namespace, tokens } = state
  const ofTokens = (verb: string): string => inNamespace(namespace, `auth/token/${verb}`)
  const isReachable = canReach(namespace, operation.namespace)
  const reachable = makeReachable(operation, state)
  const unwrap =
    step.need === 'wrapping' && source?.wrappingToken !== undefined
      ? writeUnwrap(inNamespace(namespace, 'sys/wrapping/unwrap'), source.wrappingToken, step.hasWrappingToken)
      : null
  if (step.need === 'mount' && source?.mount !== undefined) state.newMounts.set(mount, source.mount)
  const newMount = step.isOnNewMount ? state.newMounts.get(mount) : undefined
  if (newMount !== undefined) return writeNewMountStep(step, newMount, state)
  switch (action) {
    case 'login': {
      const login = saveToken(
        { request: setup.addRole(operation, role), token: 'none' },
        `${state.prefix}tok`,
        uses,
        namespace,
      )
      if (findLoginType(engine) === engine) return login
      return {
        ...login,
        comment: `AppRole stands for ${engine || 'this'} login, also in the lines of compare`,
        replaces: `${engine || 'a'} login`,
      }
    }
    case 'lookup':
      return { request: { get: ofTokens('lookup-self') } }
    case 'renew':
      return { request: { post: ofTokens('renew-self') } }
    case 'revoke': {
      // A renewal replaces the revocation if the token may still be needed. Other jobs share an old token, a later step
      // may use a child that was an orphan in the log, and another request may look up or unwrap the token later.
      const isNeeded = state.passesTokenOn || steps.slice(at + 1).some(({ token }) => token >= step.token)
      if (isNeeded || (step.token === 0 && findLogin(steps) === null))
        return { request: { post: ofTokens('renew-self') }, comment: 'stands for a revocation', isSimilar: true }
      return { request: { post: ofTokens('revoke-self') } }
    }
    case 'child':
    case 'batch-child': {
      const name = `${state.prefix}child${tokens.length === 1 ? '' : tokens.length}`
      // If the response is wrapped, this job never sees the new token, so its later steps use the job's own token.
      tokens.push(operation.isWrapped === true ? (tokens[0] ?? name) : name)
      if (unwrap !== null) return saveToken(unwrap, name, uses, namespace)
      const sent = steps.filter(({ token }) => token === tokens.length - 1).length
      const limit = operation.tokenUses === undefined ? {} : { body: { num_uses: Math.max(operation.tokenUses, sent) } }
      const body = action === 'child' ? limit : { body: { type: 'batch' } }
      const standIn = engine === 'system' ? { comment: 'stands for the unwrap of a token', isSimilar: true } : {}
      return saveToken({ request: { post: ofTokens('create'), ...body }, ...standIn }, name, uses, namespace)
    }
    case 'lease': {
      const leased = cleanName(key.slice(key.lastIndexOf('/') + 1)) || 'role'
      state.hasLease = true
      const request = { get: setup.addLeasedRole(reachable.namespace, mount, leased), save: { lease: 'lease_id' } }
      if (engine === 'database') return { request }
      return { request, comment: `a database stands for ${engine || mount}`, replaces: engine || mount }
    }
    case 'preflight': {
      const next = steps
        .slice(at)
        .find(
          (later) =>
            isKv(later.operation) &&
            later.expected === null &&
            !later.isOnNewMount &&
            later.operation.namespace === operation.namespace,
        )
      if (next === undefined || !isReachable || operation.variant === 'optional')
        return { request: { get: ofTokens('lookup-self') }, comment: 'stands for a KV version check', isSimilar: true }
      const path = setup.addMount(
        operation.namespace,
        next.operation.mount,
        state.isVersioned(next.operation) ? 'kv2' : 'kv1',
      )
      const within = operation.namespace === '' ? path : path.slice(operation.namespace.length + 1)
      return { request: { get: inNamespace(operation.namespace, `sys/internal/ui/mounts/${within}`) } }
    }
    case 'read':
    case 'list':
    case 'create':
    case 'update':
    case 'delete':
      if (unwrap !== null) return unwrap
      if (namesOtherToken(operation)) return writeTokenUse(tied, state)
      if (uses.some(({ need }) => need === 'policy') && findChangedPolicy(operation) !== null)
        return writePolicyChange(operation, tied.label)
      if (uses.some(({ need }) => need === 'mount') && findEnabledMount(operation) !== null)
        return writeMounting(reachable, tied.label)
      if (state.hasLease && engine === 'system' && /^(?:leases\/)?renew/.test(key))
        return { request: { post: inNamespace(namespace, 'sys/leases/renew'), body: { lease_id: '${lease}' } } }
      return engine === 'cubbyhole'
        ? writeCubbyholeStep(step, namespace)
        : (writeTransitStep({ ...step, operation: reachable }, handed, state) ??
            writeDataStep({ ...step, operation: reachable }, tied, state))
  }
}

function writeCubbyholeStep({ operation: { action, key }, readsBack }: TypicalStep, namespace: string): Written {
  const path = inNamespace(namespace, `cubbyhole/${key || 'example'}`)
  if (isWrite(action)) return { request: { post: path, body: { value: '${session}' } }, wrote: { path, folder: null } }
  if (action === 'delete') return { request: { delete: `${path}-\${session}` } }
  const mayBeMissing = readsBack === null || action === 'list'
  return { request: { get: path, ...(mayBeMissing ? { expect: { status: [200, 404] } } : {}) } }
}
