/** Classifies a step of a job by its request and its response. */

import { seconds, type JsonValue, type Micros } from '@fourtwelve/protocol'
import { valueAt, type Exchange, type Given } from '@fourtwelve/scenario'
import type { LoginRole } from '../snippets/index.ts'

export interface Login {
  readonly kind: 'login'
  /** The role that the job logs in with, or null if `given` and the response do not identify it. */
  readonly role: LoginRole | null
  readonly isBatch: boolean
  readonly ttl: Micros
  readonly entityId: string
  /** The metadata that the login gives its entity alias, as text. */
  readonly metadata: string
}

export interface CreatedToken {
  readonly kind: 'child'
  readonly isBatch: boolean
  readonly isOrphan: boolean
  readonly ttl: Micros
}

export type JobStep =
  | Login
  | CreatedToken
  | { readonly kind: 'write'; readonly revokesToken?: boolean }
  | { readonly kind: 'renewal' | 'lease' | 'read' }

/** Returns whether a standby tries the step, and forwards it if it writes. A `lease` can be the renewal of a lease. */
export const isTriedStep = (step: JobStep | undefined): boolean =>
  step?.kind === 'write' || step?.kind === 'renewal' || step?.kind === 'lease'

const REVOCATION_PATH = /(?:^|\/)auth\/token\/revoke(?:-self|-accessor|-orphan)?\/?$/

/** A step that never succeeded counts as a read, because rejecting it costs a node about as much as a read. */
export function classifyStep(example: Exchange | null, given: Given): JobStep {
  if (example === null) return { kind: 'read' }
  const { request, reply, served } = example
  const readAuth = (...path: readonly string[]): JsonValue | undefined => valueAt(reply.body, ['auth', ...path])
  const token = readAuth('client_token')
  if (typeof token !== 'string') {
    if ((reply.body?.['lease_id'] ?? '') !== '') return { kind: 'lease' }
    return served.lastWritten > 0
      ? { kind: 'write', revokesToken: REVOCATION_PATH.test(request.path) }
      : { kind: 'read' }
  }
  const isBatch = readAuth('token_type') === 'batch'
  const ttl = seconds(Number(readAuth('lease_duration') ?? 0))
  const mount = listAuthMounts(given).find((one) => request.path.startsWith(formatMountPath(one)))
  if (mount === undefined && request.token !== null) {
    const named = request.body.kind === 'json' ? request.body.value['token'] : undefined
    return token === request.token || token === named || token === ''
      ? { kind: 'renewal' }
      : { kind: 'child', isBatch, isOrphan: readAuth('orphan') === true, ttl }
  }
  const role = mount === undefined ? undefined : readAuth('metadata', ROLE_KEYS[mount.type])
  return {
    kind: 'login',
    role: mount !== undefined && typeof role === 'string' ? { ...mount, role } : null,
    isBatch,
    ttl,
    entityId: JSON.stringify(readAuth('entity_id') ?? ''),
    // Kubernetes auth puts the role into the token's metadata only, and not into the alias.
    metadata: mount?.type === 'kubernetes' ? '' : JSON.stringify(readAuth('metadata') ?? null),
  }
}

/** Each auth method names the role under another key of the token's metadata. */
const ROLE_KEYS: Readonly<Record<LoginRole['type'], string>> = {
  userpass: 'username',
  approle: 'role_name',
  jwt: 'role',
  oidc: 'role',
  kubernetes: 'role',
}

type AuthMount = Omit<LoginRole, 'role'>

/** The `users` of `given` are on this mount. */
export const USERS_MOUNT: AuthMount = { type: 'userpass', mount: 'userpass', namespace: '' }

export const formatMountPath = ({ namespace, mount }: AuthMount): string =>
  `${namespace === '' ? '' : `${namespace}/`}auth/${mount}/`

const isAuthType = (type: unknown): type is LoginRole['type'] =>
  typeof type === 'string' && Object.hasOwn(ROLE_KEYS, type)

const listAuthMounts = ({ users, requests }: Given): readonly AuthMount[] => [
  ...(users.length === 0 ? [] : [USERS_MOUNT]),
  ...requests.flatMap(({ path, body }) => {
    const type = body?.['type']
    const [, namespace = '', mount] = /^(?:(.+)\/)?sys\/auth\/(.+?)\/?$/.exec(path) ?? []
    return mount !== undefined && isAuthType(type) ? [{ type, mount, namespace }] : []
  }),
]
