/** Defines a generated request of a flow, together with what other steps and flows need to know about it. */

import type { JsonObject } from '@fourtwelve/protocol'
import type { Operation } from '../log/operation.ts'
import type { Need } from '../reads/prerequisites.ts'

export interface SimulatedKey {
  readonly name: string
  /** Whether each job creates its own transit key. */
  readonly isOwn: boolean
  readonly canSign: boolean
}

/** Describes what a request writes in the scenario, so that later requests can refer to it. */
export interface Place {
  readonly path: string
  /**
   * The path of the folder listing that the write changes by creating a secret, or null if no such listing is
   * simulated.
   */
  readonly folder: string | null
  /** The transit key that the request writes or encrypts with, if any. */
  readonly key?: SimulatedKey
  /**
   * The variable in which the request saves the version from its response. The next four fields likewise name the
   * variables for other values of the response.
   */
  readonly version?: string
  readonly token?: string
  readonly accessor?: string
  readonly wrappingToken?: string
  readonly ciphertext?: string
  /** The namespace of the token that the request saves. */
  readonly tokenNamespace?: string
  /** The name of the policy that the request writes. */
  readonly policy?: string
  /** The path of the mount that the request enables. */
  readonly mount?: string
}

/** A later request that depends on a step, in the same job or in another one. */
export interface Use {
  readonly need: Need
  readonly operation: Operation
}

/** Describes how a step depends on other steps and jobs, and which requests depend on it. */
export interface StepTies {
  /** What another job has just written and this step needs, or null. */
  readonly handed: Place | null
  /** The write that this step needs, whether another job or this job sent it, or null if there is none. */
  readonly source: Place | null
  /** The requests that depend on this step. */
  readonly uses: readonly Use[]
  /**
   * A suffix for the names that the step creates. It is unique among all steps of the jobs that share one `${session}`.
   */
  readonly label: string
}

export interface Written {
  readonly request: JsonObject
  /** The name of the token that sends the request. If it is absent, the job's own token sends it. */
  readonly token?: string
  readonly comment?: string
  /** Whether the request only resembles the one in the log, although its engine is simulated. */
  readonly isSimilar?: boolean
  /** The name of the unsimulated engine or auth method that this request replaces, if any. */
  readonly replaces?: string
  readonly wrote?: Place
  /**
   * The path of a read whose result other writes can change, and a request that would change it. That request is used
   * to add background writes at the logged rate.
   */
  readonly shared?: { readonly path: string; readonly write: JsonObject }
}

export interface FlowLine extends Written {
  /**
   * The index of the job's step that this request simulates, or null for an extra request that only prepares the job.
   */
  readonly at: number | null
}

export const createsToken = ({ request: { post } }: FlowLine): boolean =>
  typeof post === 'string' && post.endsWith('auth/token/create')
