/**
 * Decodes and explains a Vault token.
 * The explanation and the errors never contain the secret part of the token.
 */

import {
  decodeIndexState,
  decodeOpenBaoIndex,
  hex,
  isIndexStateError,
  MAC_BYTES,
  namespaceOf,
  readOpenBaoTokenIndex,
  tokenKind,
  type ServiceToken,
  type TokenError,
  type Uint64,
} from '@fourtwelve/protocol'

/** The output of `--json`. Fields that a format does not have are null. */
export interface TokenFields {
  /** The product that created the token, or null if the token does not show which. */
  readonly product: 'vault' | 'openbao' | null
  readonly type: 'service' | 'batch' | 'recovery'
  readonly format: 'server-side consistent' | 'short' | 'batch' | 'legacy'
  /** The version of the token's format. */
  readonly version: Uint64 | null
  /** The ID under which Vault stores the token. As secret as the token. */
  readonly inner: string | null
  /** ID of the namespace, or `root`. */
  readonly namespace: string
  /** The index that a node must have applied: of the WAL in Vault, and of the Raft log in OpenBao. */
  readonly local_index: Uint64 | null
  readonly index_epoch: Uint64 | null
  /** The number of characters in the token. */
  readonly length: number
  /** The HMAC in hexadecimal. */
  readonly hmac: string | null
}

export type DecodedToken =
  | { readonly fields: TokenFields; readonly lines: readonly string[] }
  | { readonly error: string }

export function decodeToken(token: string): DecodedToken {
  if (token === '') return { error: 'the token is empty' }
  if (!/^[\x21-\x7e]+$/.test(token)) return { error: 'not a token: it contains spaces or characters outside ASCII' }
  const kind = tokenKind(token)
  switch (kind.kind) {
    case 'consistent':
      return consistentToken(token, kind.token)
    case 'short-service':
      return shortToken(token)
    case 'batch':
      return batchToken(token, kind.version)
    case 'recovery':
      return recoveryToken(token)
    case 'legacy':
      return legacyToken(token, kind.of)
    case 'broken':
      // The short form of a token in a namespace is long enough to be taken for the long form
      // (docs/vault/formats.md#service-token-format).
      return kind.looksLike === 'service' && SHORT_BODY.test(token.slice(PREFIX_LENGTH))
        ? shortToken(token)
        : { error: DAMAGED[kind.looksLike][kind.error] }
    case 'other':
      return otherToken(token)
  }
}

const PREFIX_LENGTH = 'hvs.'.length
const LEGACY_PREFIX_LENGTH = 's.'.length
/** After the prefix: a random ID, and the ID of the namespace unless it is the root namespace. */
const SHORT_BODY = /^[0-9A-Za-z]{24}(?:\.[0-9A-Za-z]{1,6})?$/
const LEGACY_BATCH_BODY = /^[\w-]{40,}(?:\.[0-9A-Za-z]{1,6})?$/

const NO_INDEX = 'It contains no index. A standby that has not applied it yet returns 403, not 412.'

function fieldsOf(token: string, known: Partial<TokenFields> & Pick<TokenFields, 'type' | 'format'>): TokenFields {
  return {
    product: null,
    version: null,
    inner: null,
    namespace: namespaceOfToken(token),
    local_index: null,
    index_epoch: null,
    length: token.length,
    hmac: null,
    ...known,
  }
}

const namespaceOfToken = (token: string): string => namespaceOf(token) || 'root'

/** Returns a title such as `Service token (short form, root namespace, 28 characters)`. */
function title(type: string, form: string, namespace: string, token: string): string {
  const place = namespace === 'root' ? 'root namespace' : `namespace ${namespace}`
  return `${type} token (${[form, place, `${token.length} characters`].filter((part) => part !== '').join(', ')})`
}

function consistentToken(token: string, decoded: ServiceToken): DecodedToken {
  const { version, mac, inner, localIndex, indexEpoch } = decoded
  const namespace = namespaceOfToken(inner)
  const raftIndex = readOpenBaoTokenIndex(decoded)
  return {
    fields: {
      product: raftIndex === null ? (Number(localIndex) === 0 ? null : 'vault') : 'openbao',
      type: 'service',
      format: 'server-side consistent',
      version,
      inner,
      namespace,
      local_index: raftIndex ?? localIndex,
      index_epoch: indexEpoch,
      length: token.length,
      hmac: hex(mac),
    },
    lines: [
      title('Service', 'server-side consistent', namespace, token),
      ...(Number(version) === 1 ? [] : [`Its version is ${version}, but Vault creates version 1.`]),
      ...(mac.length === MAC_BYTES
        ? []
        : [`Its HMAC has ${mac.length} bytes instead of ${MAC_BYTES}, so every node returns 403.`]),
      '',
      ...(raftIndex === null ? explainWalIndex(decoded) : explainRaftIndex(raftIndex)),
      '',
      'The HMAC is not verified, because that needs the key of the cluster.',
    ],
  }
}

const explainWalIndex = ({ localIndex, indexEpoch }: ServiceToken): readonly string[] => [
  `  WAL index    ${localIndex}`,
  `  index epoch  ${indexEpoch}`,
  '',
  ...(Number(localIndex) === 0 ? WITHOUT_LOG : requirement(localIndex, indexEpoch)),
]

const explainRaftIndex = (index: Uint64): readonly string[] => [
  `  Raft index  ${index}`,
  '',
  'OpenBao created it, with disable_ssct_tokens = false. ' +
    `A standby that has not applied Raft index ${index} returns 403 "permission denied", which clients do not retry.`,
]

const WITHOUT_LOG: readonly string[] = [
  'It requires no index: a server without performance standbys created it, such as Vault Community.',
  'A node that does not know the token returns 403.',
]

const requirement = (index: Uint64, epoch: Uint64): readonly string[] => [
  `A node accepts the token after it has applied WAL index ${index}, the last entry of the token's creation.`,
  '- A performance standby that has not applied it returns 412 "required index state not present". It does not wait. ' +
    'With allow_forwarding_via_token = "new_token", it forwards the request to the active node instead.',
  `- A node with an index epoch above ${epoch} does not check the index. ` +
    'The epoch increases when a disaster recovery cluster is promoted.',
  '- A node that has applied the index but does not know the token returns 403: the token was revoked or has expired.',
  '- In another cluster with performance replication, every node returns 412 until the log there has reached the index, ' +
    'then 403. Retries do not help.',
]

function shortToken(token: string): DecodedToken {
  const body = token.slice(PREFIX_LENGTH)
  if (!SHORT_BODY.test(body)) {
    return {
      error: `not a service token: it has ${body.length} characters after "hvs.", not 24 or at least 91. Is it cut off?`,
    }
  }
  return {
    fields: fieldsOf(token, { type: 'service', format: 'short', inner: token }),
    lines: [
      title('Service', 'short form', namespaceOfToken(token), token),
      'This is a root token, or the inner ID of a server-side consistent token.',
      '',
      NO_INDEX,
    ],
  }
}

const NOT_STORED = 'It is encrypted and not stored, and contains no index.'
const BATCH_RULES: readonly string[] = [
  '- Without a parent token, every node accepts it immediately, in all clusters with performance replication. ' +
    'A login creates such a token.',
  '- With a parent, a standby that has not applied the parent yet returns 403, not 412. ' +
    'Another cluster always returns 403. auth/token/create sets a parent, unless the request has "no_parent": true.',
]

function batchToken(token: string, version: number): DecodedToken {
  return {
    fields: fieldsOf(token, { type: 'batch', format: 'batch', version }),
    lines: [title('Batch', '', namespaceOfToken(token), token), NOT_STORED, '', ...BATCH_RULES],
  }
}

const recoveryToken = (token: string): DecodedToken => ({
  fields: fieldsOf(token, { type: 'recovery', format: 'short' }),
  lines: [
    `Recovery token (${token.length} characters)`,
    'It is only valid while Vault runs in recovery mode, and contains no index.',
  ],
})

function legacyToken(token: string, type: 'service' | 'batch' | 'recovery'): DecodedToken {
  const body = token.slice(LEGACY_PREFIX_LENGTH)
  if (!(type === 'batch' ? LEGACY_BATCH_BODY : SHORT_BODY).test(body)) {
    return { error: `not a token: it starts like a ${type} token of Vault before 1.10, but has another length` }
  }
  return {
    fields: fieldsOf(token, { type, format: 'legacy' }),
    lines: [
      title(`${type.slice(0, 1).toUpperCase()}${type.slice(1)}`, 'legacy', namespaceOfToken(token), token),
      'Vault before 1.10 created it, or OpenBao, or a server without server-side consistent tokens.',
      ...(type === 'batch'
        ? [NOT_STORED, '', ...BATCH_RULES, '- A standby of OpenBao forwards the request if it lacks the parent.']
        : ['', `${NO_INDEX} A standby of OpenBao forwards most such requests instead.`]),
    ],
  }
}

const damaged = (type: string, why: string): string => `damaged ${type} token: ${why}. Vault returns 403 for it`

const DAMAGED: Readonly<Record<'service' | 'batch', Readonly<Record<TokenError, string>>>> = {
  service: {
    'not-base64': damaged('service', 'the part after "hvs." is not base64url'),
    'not-a-token': damaged('service', 'it is cut off or changed'),
  },
  batch: {
    'not-base64': damaged('batch', 'the part after "hvb." is not base64url'),
    'not-a-token': damaged('batch', 'it is cut off or changed'),
  },
}

/** How audit logs show tokens and accessors. */
const AUDIT_HASH = /^hmac-sha256:[0-9a-f]*$/
export const AUDIT_HASH_ERROR: string =
  'this is a hash from an audit log, not a token: the token cannot be recovered from it. ' +
  'To compare it with a token that you have: vault write sys/audit-hash/DEVICE input=TOKEN'
const JWT = /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/
const ACCESSOR = SHORT_BODY

function otherToken(token: string): { readonly error: string } {
  if (!isIndexStateError(decodeIndexState(token)) || decodeOpenBaoIndex(token) !== null) {
    return { error: 'this is an X-Vault-Index header, not a token: use `fourtwelve index decode`' }
  }
  if (AUDIT_HASH.test(token)) return { error: AUDIT_HASH_ERROR }
  if (JWT.test(token)) {
    return { error: 'this is a JWT, not a Vault token: clients log in with it, or unwrap a response. It has no index' }
  }
  if (ACCESSOR.test(token)) {
    return { error: 'this looks like an accessor, not a token: it identifies a token, and contains no index' }
  }
  return { error: 'not a Vault token format. A custom ID, for example from -dev-root-token-id, contains no index' }
}
