/** Decodes and explains an X-Vault-Index header. */

import {
  decodeIndexState,
  decodeOpenBaoIndex,
  fromBase64,
  fromUtf8,
  hex,
  isIndexStateError,
  type IndexState,
  type OpenBaoIndex,
  type Uint64,
} from '@fourtwelve/protocol'

/** The output of `--json`. */
export interface IndexFields {
  readonly product: 'vault' | 'openbao'
  /** The version of the header's format. It is null for OpenBao, as are `replicated_index` and `hmac`. */
  readonly version: string | null
  readonly cluster_id: string
  /** The index that a node must have applied: of the WAL in Vault, and of the Raft log in OpenBao. */
  readonly local_index: Uint64
  /** The required index in the primary cluster's log. It is 0 in a header from the primary itself. */
  readonly replicated_index: Uint64 | null
  /** The HMAC in hexadecimal. */
  readonly hmac: string | null
}

export type DecodedIndex =
  | { readonly fields: IndexFields; readonly lines: readonly string[] }
  | { readonly error: string }

/** The base64 of `v1:` and of `{"cluster":"`. */
export const VAULT_START: string = 'djE6'
export const OPENBAO_START: string = 'eyJjbHVzdGVyIjoi'

export function decodeIndex(header: string): DecodedIndex {
  if (header === '') return { error: 'the header is empty' }
  if (/^hv[sbr]\./.test(header)) {
    return { error: 'this is a token, not an X-Vault-Index header: use `fourtwelve token decode`' }
  }
  const ofOpenBao = decodeOpenBaoIndex(header)
  if (ofOpenBao !== null) return explainOpenBao(ofOpenBao)
  if (header.startsWith(OPENBAO_START)) {
    return { error: 'damaged X-Vault-Index header of OpenBao: it is cut off or changed. Send it as it was received' }
  }
  if (isDamaged(header)) {
    return {
      error:
        'damaged X-Vault-Index header: it is cut off or changed. Vault returns 412 for it, and retries do not help',
    }
  }
  const state = decodeIndexState(header)
  if (isIndexStateError(state)) return { error: `not an X-Vault-Index header: ${state.error}` }
  const { version, clusterId, localIndex, replicatedIndex, mac } = state
  return {
    fields: {
      product: 'vault',
      version,
      cluster_id: clusterId,
      local_index: localIndex,
      replicated_index: replicatedIndex,
      hmac: hex(mac),
    },
    lines: explain(state),
  }
}

/** Whether a text starts like Vault's header, but is not padded base64 that ends in an HMAC of 32 bytes. */
function isDamaged(header: string): boolean {
  const bytes = header.length % 4 === 0 ? fromBase64(header) : null
  return header.startsWith(VAULT_START) && !/:[0-9a-f]{64}$/.test((bytes === null ? null : fromUtf8(bytes)) ?? '')
}

const explainOpenBao = ({ clusterId, index }: OpenBaoIndex): DecodedIndex => ({
  fields: {
    product: 'openbao',
    version: null,
    cluster_id: clusterId,
    local_index: index,
    replicated_index: null,
    hmac: null,
  },
  lines: [
    'X-Vault-Index header (OpenBao)',
    '',
    `  cluster     ${clusterId}`,
    `  Raft index  ${index}`,
    '',
    `A standby of this cluster serves a request with this header if it has applied Raft index ${index}.`,
    '- Otherwise, it returns 429 with Retry-After: 1, not 412.',
    '- With X-Vault-Inconsistent: forward-active-node, it forwards the request. With await-state, it waits first.',
    '- Another cluster ignores the header, so its reads can be stale.',
  ],
})

function explain({ version, clusterId, localIndex, replicatedIndex }: IndexState): string[] {
  const isCovered = Number(replicatedIndex) <= Number(localIndex)
  const replicated = isCovered ? '' : `, and index ${replicatedIndex} of the primary cluster`
  return [
    `X-Vault-Index header (${version})`,
    '',
    `  cluster           ${clusterId}`,
    `  local index       ${localIndex}`,
    `  replicated index  ${replicatedIndex}`,
    '',
    `A node of this cluster accepts a request with this header if it has applied WAL index ${localIndex}${replicated}.`,
    '- Otherwise, a performance standby returns 412 "required index state not present". It does not wait.',
    '- With X-Vault-Inconsistent: forward-active-node, it forwards the request to the active node, ' +
      'if the servers have allow_forwarding_via_header = true.',
    '- Every node of another cluster returns 412, and retries do not help. ' +
      'Only performance secondaries of this cluster understand the header.',
    '',
    'The HMAC is not verified, because that needs the key of the cluster.',
  ]
}
