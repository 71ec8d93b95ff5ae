/**
 * Finds the reads whose staleness cannot be judged on a real cluster, because the response does not show whether it
 * includes the write that the job depends on. A deletion or revocation that a standby can lose counts as such a read.
 */

import { findDependencies } from '@fourtwelve/comparison'
import { listChain, placeholdersIn, type ClientLoad, type RequestTemplate, type Scenario } from '@fourtwelve/scenario'
import type { SandboxedRequest } from '../sandbox/state.ts'

export interface MovedTemplate {
  readonly template: RequestTemplate
  readonly moved: SandboxedRequest
}

/** Whether a read of this path returns exactly the data that was written, as in a cubbyhole or KV version 1. */
export const returnsWrites = ({ mount, path }: SandboxedRequest): boolean =>
  path.startsWith('cubbyhole/') || (mount?.type === 'kv1' && !path.startsWith('sys/'))

/**
 * Whether both the write and the read return a KV version 2 version number that can be compared. A deletion returns
 * none, and a read that may get a 404 may have none either.
 */
const haveVersions = (write: RequestTemplate, { template, moved: { mount, path } }: MovedTemplate): boolean =>
  mount?.type === 'kv2' &&
  path.startsWith(`${mount.path}/data/`) &&
  write.method !== 'DELETE' &&
  template.expect?.status.includes(404) !== true

/**
 * The paths of the reads whose staleness cannot be judged, as the flow writes them. They are grouped by the metric that
 * would count a stale read.
 */
export type UnjudgedReads = Readonly<Record<'old_value_jobs' | 'missed_hand_over_jobs', readonly string[]>>

const isSamePlace = (write: RequestTemplate, { method, path }: RequestTemplate): boolean =>
  method === 'GET' && path === write.path

/**
 * Returns, for the name of each client, the reads whose staleness cannot be judged from a real response. `flows` has
 * all requests of each client.
 */
export function listUnjudgedReads(
  scenario: Scenario,
  flows: ReadonlyMap<ClientLoad, readonly MovedTemplate[]>,
): ReadonlyMap<string, UnjudgedReads> {
  const { clients } = scenario
  const dependencies = clients.length === 0 ? [] : findDependencies(scenario)
  return new Map(
    clients.map((client, nth) => {
      const { own = [], handed = [] } = dependencies[nth] ?? {}
      const chain = listChain(client, clients)
      const check = (write: RequestTemplate | undefined, at: number, isOwn: boolean): readonly string[] => {
        const read = flows.get(client)?.[at]
        return write === undefined || read === undefined || isJudged(write, read, isOwn) ? [] : [read.template.path]
      }
      const unjudged: UnjudgedReads = {
        old_value_jobs: own.flatMap(({ write, read, tried }) =>
          tried === 'refused' ? [] : check(client.flow[write], read, true),
        ),
        missed_hand_over_jobs: handed.flatMap(({ writer, write, read, isByValue, tried }) =>
          tried === 'refused' || (isByValue && tried !== 'lost') ? [] : check(chain[writer]?.flow[write], read, false),
        ),
      }
      return [client.name, unjudged]
    }),
  )
}

function isJudged(write: RequestTemplate, read: MovedTemplate, isOwn: boolean): boolean {
  // A write by another job must be distinguishable. If every job writes the same data, a stale read looks like a fresh
  // one.
  const isDistinct = isOwn || write.method === 'DELETE' || placeholdersIn([write.path, write.body]).length > 0
  // A wrapped read cannot be judged, because its response shows neither a value nor a version.
  if (read.moved.wrapTtl !== undefined) return false
  return isSamePlace(write, read.template) && ((returnsWrites(read.moved) && isDistinct) || haveVersions(write, read))
}
