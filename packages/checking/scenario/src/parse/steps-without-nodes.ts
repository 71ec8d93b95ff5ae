/** Finds a file with a lag whose steps all go to the active node by default, so that it would pass at any lag. */

import { asObject, type JsonValue } from '@fourtwelve/protocol'
import { isRequestRow, listMappings } from '../expand/rows.ts'
import { problem, type Finding } from '../problems/problem.ts'

export function findStepsWithoutNodes(written: JsonValue): readonly Finding[] {
  const { lag, steps, clients } = asObject(written)
  const rows = listMappings(steps)
  const namesTarget = rows.some((row) => isRequestRow(row) && (row['node'] ?? row['cluster']) !== undefined)
  const last = rows.findLastIndex(isRequestRow)
  if (lag === undefined || last < 0 || namesTarget || listMappings(clients).length > 0) return []
  const fix = 'add `node: standby` to a request, or `node: active` if that is intended'
  return [problem(['steps', last], `every step goes to the active node, which has no lag: ${fix}`)]
}
