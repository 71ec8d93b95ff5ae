/** Writes the steps of a kind of job as requests of a flow. What is not simulated gets a stand-in. */

import { formatDuration, milliseconds, type JsonObject } from '@fourtwelve/protocol'
import { WRAPPING } from '../jobs/find-jobs.ts'
import { BEFORE_JOB, findLogin } from '../jobs/job.ts'
import type { Kind, TypicalStep } from '../jobs/kinds.ts'
import { isWrite, type Operation } from '../log/operation.ts'
import { cleanName, ID } from '../log/safe-text.ts'
import { findLoginType, inNamespace, type Role, type Setup } from './setup.ts'
import { writeTransitStep, type TransitState } from './transit.ts'

export interface FlowLine {
  readonly request: JsonObject
  /** It is empty if there is nothing to say. */
  readonly comment: string
  /** The engine or auth method that this request stands for, because it is not simulated. */
  readonly replaces: string | null
}

type Written = Pick<FlowLine, 'request'> & Partial<FlowLine>

interface FlowState extends TransitState {
  /** That of the job's token. */
  readonly namespace: string
  /** The names of the job's token and of its children. */
  readonly tokens: string[]
  /** By the position of a write, its path. */
  readonly written: Map<number, string>
  readonly isVersioned: (operation: Operation) => boolean
  hasLease: boolean
}

const VERSIONED_KEY = /^(?:data|metadata|detailed-metadata|subkeys|delete|undelete|destroy)(?:\/|$)|^config$/
/** Built-in mounts and transit keep their engine, so their stand-ins are below this one. */
const STAND_IN_MOUNT = 'stand-in'

const isKv = ({ engine, mount }: Operation): boolean =>
  ['kv', 'generic'].includes(engine) || (engine === '' && !mount.startsWith('auth/'))

/** The log does not tell the version of a KV mount, but the paths of version 2 do. */
export function detectVersions(kinds: readonly Kind[]): (operation: Operation) => boolean {
  const plain = kinds
    .flatMap(({ steps }) => steps)
    .flatMap(({ operation: { namespace, mount, key } }) =>
      VERSIONED_KEY.test(key) ? [] : inNamespace(namespace, mount),
    )
  return (operation) => isKv(operation) && !plain.includes(inNamespace(operation.namespace, operation.mount))
}

type SharedState = Pick<FlowState, 'setup' | 'isVersioned' | 'signingKeys'>

export function writeFlow({ steps }: Kind, role: Role, shared: SharedState): FlowLine[] {
  const { setup } = shared
  const login = findLogin(steps)
  const tokens = [login === null ? setup.addOldToken() : 'tok']
  const namespace = login?.namespace ?? ''
  const state = { ...shared, namespace, tokens, written: new Map(), transitKeys: new Map(), hasLease: false }
  const hasNewSecretId = login?.engine === 'approle' && steps[0]?.readsBack === BEFORE_JOB
  const lines = steps.map((step, at): FlowLine => {
    const { request, comment = '', replaces = null } = writeStep(steps, step, at, role, state)
    const [verb = [], ...rest] = Object.entries(request)
    const token = step.operation.action === 'login' ? 'none' : (tokens[step.token] ?? tokens[0])
    const pause =
      (at === 0 && !hasNewSecretId) || step.pause < 1
        ? []
        : [['pause', formatDuration(milliseconds(roundPause(step.pause)))]]
    return {
      request: Object.fromEntries([verb, ['token', token], ...pause, ...rest]) as JsonObject,
      comment: step.isLate ? 'older tokens of this role do this' : comment,
      replaces,
    }
  })
  return hasNewSecretId ? addSecretId(lines, login, role, setup) : lines
}

/** A standby that lacks the secret ID refuses the login, whatever the type of the token is. */
function addSecretId([first, ...rest]: readonly FlowLine[], login: Operation, role: Role, setup: Setup): FlowLine[] {
  const post = `${setup.addMount(login.namespace, login.mount, 'approle')}/role/${role.name}/secret-id`
  const request = { post, token: setup.addOldToken(), save: { id: 'data.secret_id' } }
  const body = { role_id: role.name, secret_id: '${id}' }
  return [
    { request, comment: 'another program may do this for the job', replaces: null },
    { request: { ...first?.request, body }, comment: '', replaces: null },
    ...rest,
  ]
}

/** Rounds down to two digits, or to tenths of a second. */
const roundPause = (pause: number): number => {
  const unit = pause < 100 ? 1 : pause < 1_000 ? 10 : 100
  return Math.floor(pause / unit) * unit
}

function writeStep(
  steps: readonly TypicalStep[],
  step: TypicalStep,
  at: number,
  role: Role,
  state: FlowState,
): Written {
  const { operation } = step
  const { action, engine, mount, key } = operation
  const { setup, namespace, tokens } = state
  const ofTokens = (verb: string): string => inNamespace(namespace, `auth/token/${verb}`)
  // A token may reach other namespaces through a group, but that of the scenario has only its own and those below.
  const isReachable = namespace === '' || `${operation.namespace}/`.startsWith(`${namespace}/`)
  const reachable = isReachable ? operation : { ...operation, namespace }
  switch (action) {
    case 'login': {
      const request = { ...setup.addRole(operation, role), save: { tok: 'auth.client_token' } }
      if (findLoginType(engine) === engine) return { request }
      return {
        request,
        comment: `AppRole stands for ${engine || 'this'} login, also in the lines of compare`,
        replaces: `${engine || 'a'} login`,
      }
    }
    case 'lookup':
      return { request: { get: ofTokens('lookup-self') } }
    case 'renew':
      return { request: { post: ofTokens('renew-self') } }
    case 'revoke': {
      // Other jobs share an old token, and a later step may use an orphan.
      const isNeeded = steps.slice(at + 1).some(({ token }) => token >= step.token)
      if (isNeeded || (step.token === 0 && findLogin(steps) === null))
        return { request: { post: ofTokens('renew-self') }, comment: 'stands for a revocation' }
      return { request: { post: ofTokens('revoke-self') }, comment: engine === 'system' ? 'stands for the unwrap' : '' }
    }
    case 'child':
    case 'batch-child': {
      const name = tokens.length === 1 ? 'child' : `child${tokens.length}`
      tokens.push(name)
      const body = action === 'child' ? {} : { body: { type: 'batch' } }
      const request = { post: ofTokens('create'), ...body, save: { [name]: 'auth.client_token' } }
      if (operation === WRAPPING) return { request, comment: 'stands for a wrapping token', replaces: 'wrapping' }
      return { request, comment: engine === 'system' ? 'stands for the unwrap of a token' : '' }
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
        .find((later) => isKv(later.operation) && later.operation.namespace === operation.namespace)
      if (next === undefined || !isReachable)
        return { request: { get: ofTokens('lookup-self') }, comment: 'stands for a KV version check' }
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
      if (state.hasLease && engine === 'system' && /^(?:leases\/)?renew/.test(key))
        return { request: { post: inNamespace(namespace, 'sys/leases/renew'), body: { lease_id: '${lease}' } } }
      return engine === 'cubbyhole'
        ? writeCubbyholeStep(step, namespace)
        : (writeTransitStep(reachable, step, state) ?? writeDataStep({ ...step, operation: reachable }, at, state))
  }
}

function writeCubbyholeStep({ operation: { action, key }, readsBack }: TypicalStep, namespace: string): Written {
  const path = inNamespace(namespace, `cubbyhole/${key || 'example'}`)
  if (isWrite(action)) return { request: { post: path, body: { value: '${session}' } } }
  if (action === 'delete') return { request: { delete: `${path}-\${session}` } }
  return { request: readsBack === null ? { get: path, expect: { status: [200, 404] } } : { get: path } }
}

function writeDataStep({ operation, readsBack, varies }: TypicalStep, at: number, state: FlowState): Written {
  const { action, namespace, engine, mount, key } = operation
  const { setup, written } = state
  const keepsMount = engine === 'transit' || /^(?:sys|identity|auth\/.*)$/.test(mount)
  const isVersioned = state.isVersioned(operation) && !keepsMount
  const base = setup.addMount(namespace, keepsMount ? STAND_IN_MOUNT : mount, isVersioned ? 'kv2' : 'kv1')
  const name = keepsMount ? `${mount}/${key}`.replace(/\/$/, '') : isVersioned ? key.replace(VERSIONED_KEY, '') : key
  const pathOf = (folder: string, end: string): string =>
    [base, isVersioned ? folder : '', end].filter(Boolean).join('/')
  const replaces =
    isKv(operation) && !keepsMount ? null : engine === 'transit' ? `${mount}/${key}` : keepsMount ? mount : engine
  const said =
    replaces === null
      ? { comment: varies ? 'or another path' : '' }
      : { comment: `KV stands for ${replaces}`, replaces }
  const path = pathOf('data', name || 'example')
  const own = `${path.replace(new RegExp(`(?<=[^/])(?:[-_.]?(?:\\d+|${ID}))+$`), '')}-\${session}`
  if (action === 'delete') return { request: { delete: own }, ...said }
  if (action === 'list') {
    setup.addSecret(pathOf('data', `${name}/example`.replace(/^\//, '')), isVersioned)
    return { request: { list: pathOf('metadata', name) }, ...said }
  }
  if (action === 'read') {
    const back = written.get(readsBack ?? -1)
    if (back !== undefined) return { request: { get: back }, ...said, comment: 'reads back its own write' }
    setup.addSecret(path, isVersioned)
    return { request: { get: path }, ...said }
  }
  if (action === 'update') setup.addSecret(path, isVersioned)
  written.set(at, action === 'create' ? own : path)
  const value = { value: '${session}' }
  const request = { post: action === 'create' ? own : path, body: isVersioned ? { data: value } : value }
  return action === 'create' && replaces === null
    ? { request, comment: 'a new key for each job' }
    : { request, ...said }
}
