/**
 * `config` of a kubernetes mount (docs/vault/auth.md#kubernetes). There is no Kubernetes API to ask, so only the keys
 * and the issuer matter.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { parsePublicKey } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readString,
  readStringList,
  withoutEffect,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
} from '@fourtwelve/vault-sdk'

export interface KubernetesConfig {
  readonly host: string
  readonly caCertificate: string
  /**
   * The public keys in PEM format. Without keys, signatures are not checked, because Vault leaves that to the
   * Kubernetes API.
   */
  readonly keys: readonly string[]
  readonly issuer: string
  readonly ignoresIssuer: boolean
  readonly ignoresLocalFiles: boolean
  readonly hasReviewerToken: boolean
}

const NO_REVIEW = quietly('Kubernetes is not asked to review a token')

const FIELDS = {
  kubernetes_host: withoutEffect(readString, NO_REVIEW),
  kubernetes_ca_cert: withoutEffect(readString, NO_REVIEW),
  token_reviewer_jwt: withoutEffect(readString, NO_REVIEW),
  pem_keys: readStringList,
  issuer: readString,
  disable_iss_validation: readBool,
  disable_local_ca_jwt: withoutEffect(readBool, NO_REVIEW),
  use_annotations_as_alias_metadata: readBool,
} as const

export const KUBERNETES_CONFIG_PATH: PathSpec = {
  path: 'config',
  fields: FIELDS,
  operations: { read: { on: 'any', handle: read }, write: { on: 'active', handle: write } },
}

const CONFIG_KEY: StorageKey<KubernetesConfig> = 'config'

export const readKubernetesConfig = (context: PluginContext): KubernetesConfig | undefined =>
  context.storage.get(CONFIG_KEY)

function read(context: PluginContext): Outcome {
  const config = readKubernetesConfig(context)
  if (config === undefined) return { kind: 'missing' }
  const data: JsonObject = {
    disable_iss_validation: config.ignoresIssuer,
    disable_local_ca_jwt: config.ignoresLocalFiles,
    issuer: config.issuer,
    kubernetes_ca_cert: config.caCertificate,
    kubernetes_host: config.host,
    pem_keys: config.keys,
    token_reviewer_jwt_set: config.hasReviewerToken,
    use_annotations_as_alias_metadata: false,
  }
  return { kind: 'data', data }
}

/** Replaces the whole configuration, as in Vault. */
function write(context: PluginContext): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const { kubernetes_host: host = '', kubernetes_ca_cert: caCertificate = '', pem_keys: keys = [] } = given
  if (host === '') return errorOutcome(400, 'no host provided')
  if (given.use_annotations_as_alias_metadata === true)
    return errorOutcome(400, 'use_annotations_as_alias_metadata is not simulated, because it needs a Kubernetes API')
  if (caCertificate !== '' && !caCertificate.includes('-----BEGIN '))
    return errorOutcome(400, 'The provided CA PEM data contains no valid certificates')
  if (keys.some((key) => parsePublicKey(key) === null))
    return errorOutcome(400, 'data does not contain any valid RSA or ECDSA public keys')
  const config: KubernetesConfig = {
    host,
    caCertificate,
    keys,
    issuer: given.issuer ?? '',
    ignoresIssuer: given.disable_iss_validation ?? true,
    ignoresLocalFiles: given.disable_local_ca_jwt ?? false,
    hasReviewerToken: (given.token_reviewer_jwt ?? '') !== '',
  }
  context.storage.put(CONFIG_KEY, config)
  return { kind: 'done' }
}
