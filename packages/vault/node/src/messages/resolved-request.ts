/** What a request asks for, and what its path declares. Plain data, because a node keeps it while a response waits. */

import type { JsonObject, NodeId, ServeInfo, UnauthenticatedAccess, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import type { InputTraits, PathOperation } from '@fourtwelve/vault-sdk'
import type { Mount, MountTable } from '../mounts/mount.ts'
import type { PresentedToken } from '../records/token-entry.ts'

/** Unique in the cluster. */
export type RequestId = number
/** The node's own work. */
export const NO_REQUEST: RequestId = 0

export interface ResolvedRequest {
  readonly id: RequestId
  readonly origin: RequestOrigin
  /** As the client sent it. */
  readonly http: VaultRequest
  /** Null when nothing is mounted at its path. */
  readonly route: RequestRoute | null
  readonly operation: RequestedOperation
  /** Query (reads) or body (writes), as the client sent it. Policies restrict these parameters. */
  readonly given: JsonObject
  /** The same, with what the path captured on top. */
  readonly data: JsonObject
  /** The index of this node when the request arrived. */
  readonly applied: WalIndex
  /** The highest index that its token and its X-Vault-Index values require; 0 for none. */
  readonly required: WalIndex
  /** Of a request in the audit log, so that its response follows. `id` is the `request_id` of both. */
  readonly audit?: AuditedRequest
  /** Of its response: those of a rate limit. */
  readonly headers?: Readonly<Record<string, string>>
  /** In a secondary: what its primary did for it. `isLate`: there was no copy in time. */
  readonly primary?: Omit<Work, 'forwarded'> & { readonly isLate: boolean }
  /** Whether this node lacks the state that its X-Vault-Index values require. */
  readonly isStateMissing: boolean
  /** Null if it needs nothing that only a real Vault has. */
  readonly unsupported: Unsupported | null
}

interface AuditedRequest {
  readonly id: string
  readonly token: PresentedToken | null
  readonly isAllowed: boolean
  /** Whether it writes what does not exist yet. */
  readonly isCreating: boolean
  /** Of the token in its response. */
  readonly displayName?: string
}

/** What a request needs and is not simulated. */
export interface Unsupported {
  /** `pki`, `auth/ldap`, `sys/pprof`. */
  readonly name: string
  /** For the client. */
  readonly error: string
}

/** A list is one of a directory, so its path ends in `/`. */
export const requestedPath = ({ operation, http: { path } }: ResolvedRequest): string =>
  operation === 'list' && !path.endsWith('/') ? `${path}/` : path

/**
 * Where the response goes: to a client of this node, to the standby that forwarded the request, or to the active node
 * of a secondary cluster.
 */
export type RequestOrigin =
  | { readonly kind: 'client' }
  | { readonly kind: 'standby' | 'secondary'; readonly node: NodeId; readonly call: number }

/** Which node handled a request, and in which state. */
export type Work = Pick<
  ServeInfo,
  'servedBy' | 'applied' | 'epoch' | 'lastWritten' | 'forwarded' | 'keys' | 'primaryApplied'
>

interface RequestRoute {
  readonly mount: Mount
  /** Null when the mount does not know the path. */
  readonly spec: PathTraits | null
  /** What the path captured. */
  readonly params: Readonly<Record<string, string>>
}

export type RequestedOperation = PathOperation | 'help' | 'unsupported' | 'bad-list-parameter'

/** What a path declares about its requests and responses. */
export interface PathTraits extends InputTraits {
  /** Every node answers it about itself, without a token and before all checks. */
  readonly nodeLocal?: true
  /** The Go struct that Vault decodes its body into. Such a path converts no field to its type. */
  readonly struct?: string
  /** Answers HEAD like GET, without the body. */
  readonly allowsHead?: true
  /**
   * Needs no token before version 2.0, and later only if the configuration allows it
   * (docs/vault/system.md#generate-root).
   */
  readonly openBefore2?: UnauthenticatedAccess
  /** Needs a valid token, but no policy: the handler decides what the token may see. */
  readonly ownPolicy?: true
  /** Switch `kv_preflight` decides whether the index of its token is checked. */
  readonly kvPreflight?: true
  /** Needs the capability `sudo`, in addition to the operation's own. */
  readonly sudo?: true
  /** A write enables a plugin of this kind. */
  readonly enables?: MountTable
  /** Its `data` is at the top level of the response, too (docs/vault/http.md#envelope). */
  readonly inject?: true
  /** A body field with another token, which gets the same index check (docs/vault/requests.md#tokens-in-bodies). */
  readonly bodyToken?: string
  /** What a request names that may belong to another namespace, where it needs permission, too. */
  readonly subject?: 'token' | 'accessor' | 'lease' | 'lease-prefix'
  /**
   * It is about a wrapping token: the one in its body, or its own. Without a valid one it is a 400, before permissions
   * are checked (docs/vault/secrets.md#unwrap).
   */
  readonly wrappingToken?: true
  /** It revokes tokens: its response has X-Vault-Index only with switch `index_on_revoke`. */
  readonly revokes?: true
  /** Its response contains nothing that is stored, so it does not wait for a commit. */
  readonly skipsCommitWait?: true
  /** Below `sys/`: an OpenBao standby runs its handler until that writes, as it does for all other mounts. */
  readonly triedFirst?: true
  /** Only the active node handles it: a standby forwards it without checking the token. */
  readonly alwaysForward?: true
  /** A standby does not forward it, but sends the client to the active node. */
  readonly redirects?: true
  /** It is about this node and needs a token, so it is never forwarded (docs/vault/requests.md#local-only-paths). */
  readonly neverForward?: true
  /** The Community edition and OpenBao do not have this path. */
  readonly enterpriseOnly?: true
  /** Also handled in a DR secondary. */
  readonly onDrSecondary?: true
}
