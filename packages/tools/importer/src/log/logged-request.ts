/** Defines what the importer knows about one request of an audit log. */

import type { Caller } from './caller.ts'
import type { Operation } from './operation.ts'
import type { Method, Refusal } from './outcome.ts'
import type { References } from './references.ts'

export type LagBlame = 'lag' | 'likely lag'

export interface LoggedRequest extends References {
  readonly row: number
  /** The time at which the request began, in milliseconds since 1970. */
  readonly began: number
  readonly ended: number
  readonly token: number
  /** A hash of the client's address and User-Agent. */
  readonly origin: number
  /**
   * The time at which the request's token was issued, in milliseconds since 1970, or NaN if the log lacks it. The log
   * has this time only in whole seconds.
   */
  readonly tokenIssued: number
  /** A hash of the token that the response issued, or NO_TOKEN if it issued none. */
  readonly issued: number
  /** A hash of the wrapping token in the response, or NO_TOKEN if the response was not wrapped. */
  readonly wrapping: number
  /**
   * A hash of the path that the request reads or writes. A request that creates a secret ID or logs in with it has a
   * hash of the secret ID instead, so that the login looks like a read of what was written.
   */
  readonly path: number
  /**
   * The hashes of up to two other paths whose reads this write affects, such as the folder that lists a new secret.
   * They can be compared with `path`.
   */
  readonly folders: readonly number[]
  /**
   * The version number of the KV version 2 secret in the response. It is NOTHING_FOUND if a read found no secret, and
   * NaN if the log shows no version.
   */
  readonly version: number
  /**
   * The version of a KV version 2 secret that a read asks for: LATEST, a version number, or NaN if the log hides it. It
   * is LATEST for any other request.
   */
  readonly wantedVersion: number
  /** Whether a standby has forwarded the request to the active node. */
  readonly isForwarded: boolean
  readonly operation: Operation
  readonly caller: Caller
  readonly method: Method
  /** The error with which the request was refused, or null if it was accepted. */
  readonly refusal: Refusal | null
  /**
   * The cause of the refusal: certainly lag, probably lag, or something else. It is null if the request was accepted.
   */
  readonly blame: LagBlame | 'other' | null
  /** Whether a standby can have lacked only a write of the request's own program, which got an index for it. */
  readonly followsOwnWrite: boolean
}

/**
 * Holds the further fields of a request that the search for lag errors needs. Texts from the log are stored as numbers,
 * and equal texts get equal numbers.
 */
export interface RequestDetails {
  /** Identifies the node by the file that contains the request, together with the host that a log export names. */
  readonly node: number
  readonly address: number
  /** The client's TCP port, or 0 if the log lacks it. */
  readonly port: number
  /**
   * A hash of the sender, the path, and whether the request is a read. A retry has the same hash as the first attempt.
   */
  readonly call: number
  readonly body: number
  /**
   * A hash of the name that the request refers to: the token in its body if there is one, and otherwise the mount and
   * the last segment of the path. For example, `pki/roles/web` and `pki/issue/web` have the same name.
   */
  readonly name: number
  /** The hashes of `folders`, and for a deletion those of the folders that no longer list the secret. */
  readonly listings: readonly number[]
  /** How the request ended, as `readOutcome` returns it. See OUTCOME for the values. */
  readonly outcome: number
  /** Whether the node found the request's token. */
  readonly isTokenKnown: boolean
}
