/**
 * The issuer of identity tokens, which is also the address at which clients find the public keys
 * (docs/vault/system.md#identity-tokens).
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { SIGNING_ALGORITHMS } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readString } from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { Mount } from '../../mounts/mount.ts'
import { addressOf, type NodeState } from '../../state/node-state.ts'
import { mountPrefix } from '../../storage/keys.ts'

interface IssuerConfig {
  /** Scheme, host and port; empty for the address of the node. */
  readonly issuer: string
}

const FIELDS = { issuer: readString } as const

export const ISSUER_PATHS: readonly PathSpec[] = [
  {
    path: 'oidc/config',
    fields: FIELDS,
    operations: { read: { on: 'any', handle: read }, write: { on: 'active', handle: write } },
  },
  {
    path: 'oidc/.well-known/openid-configuration',
    unauthenticated: true,
    operations: { read: { on: 'any', handle: discover } },
  },
]

const keyOf = (mount: Mount): string => `${mountPrefix(mount)}oidc/config`

const configOf = ({ store }: NodeState, mount: Mount): IssuerConfig =>
  store.get<IssuerConfig>(keyOf(mount)) ?? { issuer: '' }

/** Returns the issuer URL of an identity mount, such as `https://vault.example.com:8200/v1/identity/oidc`. */
export const issuerOf = (node: NodeState, mount: Mount): string =>
  `${configOf(node, mount).issuer || addressOf(node, node.id).api}/v1/${mount.path}oidc`

function read({ turn, mount }: RequestContext): Outcome {
  return { kind: 'data', data: { ...configOf(turn.node, mount) } }
}

const ADDRESS = /^https?:\/\/[^/?#@]+$/
const INVALID =
  'invalid issuer, which must include only a scheme, host, and optional port (e.g. https://example.com:8200)'
const EXPLICIT = `If "issuer" is set explicitly, all tokens must be validated against that address, including those issued by secondary clusters. Setting issuer to "" will restore the default behavior of using the cluster's api_addr as the issuer.`

function write(context: RequestContext): Outcome {
  const { issuer } = fieldsOf(context.data, FIELDS)
  if (issuer === undefined) return { kind: 'done' }
  if (issuer !== '' && !ADDRESS.test(issuer)) return errorOutcome(400, INVALID)
  const config: IssuerConfig = { issuer }
  put(context, keyOf(context.mount), config)
  return issuer === '' ? { kind: 'done' } : { kind: 'done', warnings: [EXPLICIT] }
}

function discover({ turn, mount }: RequestContext): Outcome {
  const issuer = issuerOf(turn.node, mount)
  const body: JsonObject = {
    issuer,
    jwks_uri: `${issuer}/.well-known/keys`,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: SIGNING_ALGORITHMS,
  }
  return { kind: 'plain', status: 200, body }
}
