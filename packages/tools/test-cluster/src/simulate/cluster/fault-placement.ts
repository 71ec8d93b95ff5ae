/** Decides into which request a fault with a `requestKind` is injected. A kind is a method and a path. */

import { getOrCreate } from '@fourtwelve/protocol'
import { REQUEST_KINDS_MAX } from '../conditions/conditions.ts'
import type { FaultPlan } from '../options/read-options.ts'
import type { LoggedRequest } from './request-log.ts'

export interface FaultPlacement {
  /** Gives a new request the faults that wait for it, and returns all faults whose request is known. */
  place(request: LoggedRequest): readonly FaultPlan[]
  /** Returns all planned faults. Only the ones that still wait have a `requestKind`. */
  list(this: void): readonly FaultPlan[]
}

/**
 * Only this many paths in a folder, such as `secret/data`, count as separate kinds of requests. Otherwise, a program
 * that generates names would use up all kind numbers on one folder.
 */
const PATHS_PER_FOLDER_MAX = 5
const FOLDER_DEPTH_MAX = 2

const isPlaced = ({ requestKind }: FaultPlan): boolean => requestKind === null

export function createFaultPlacement(planned: readonly FaultPlan[]): FaultPlacement {
  const numberKind = createKindNumbering()
  let plans = planned
  return {
    list: () => plans,
    place(request) {
      if (plans.every(isPlaced)) return plans
      const kind = numberKind(request)
      plans = plans.map((plan) =>
        plan.requestKind === kind && plan.request <= request.number
          ? { ...plan, request: request.number, requestKind: null }
          : plan,
      )
      return plans.filter(isPlaced)
    },
  }
}

/** Returns the position of a name among the names seen so far, counted from 0. A new name is added at the end. */
function assignPosition(positions: Map<string, number>, name: string): number {
  return getOrCreate(positions, name, () => positions.size)
}

function createKindNumbering(): (request: LoggedRequest) => number {
  const kinds = new Map<string, number>()
  const folders = new Map<string, Map<string, number>>()
  return ({ method, path }) => {
    const folder = `${method} ${path.split('/').slice(0, -1).slice(0, FOLDER_DEPTH_MAX).join('/')}`
    const paths = getOrCreate(folders, folder, () => new Map())
    const shared = `${paths.has(path) ? 'known' : 'new'} paths of ${folder}`
    const kind = assignPosition(paths, path) < PATHS_PER_FOLDER_MAX ? `${method} ${path}` : shared
    return (assignPosition(kinds, kind) % REQUEST_KINDS_MAX) + 1
  }
}
