/**
 * Expands the short forms of steps and flows (`login`, `repeat`, and the two ways to wait) into plain requests, so that
 * no code that runs or changes a scenario needs to know them. The file must have passed the schema.
 */

import { asObject, isEqualJson, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { problem, type Finding, type Path } from '../problems/problem.ts'
import { prepareLogins } from './logins.ts'
import { expandRepeats } from './repeats.ts'
import { isRequestRow, listMappings, readRows, type Report, type Row } from './rows.ts'
import { expandPauses, expandWaits } from './waits.ts'

export interface Expansion {
  /** The file without short forms. It is the same object as the written file if that has none. */
  readonly plain: JsonValue
  /** If there are findings, `plain` is not usable. */
  readonly findings: readonly Finding[]
  /** Returns the path in the written file from which a path in `plain` comes. */
  readonly findWritten: (path: Path) => Path
}

const FLOW_REQUESTS_MAX = 100

export function expandFile(written: JsonValue): Expansion {
  const file = asObject(written)
  const findings: Finding[] = []
  const report: Report = (finding) => void findings.push(finding)
  const clients = listMappings(file['clients'])
  const unroll = (list: JsonValue | undefined, path: Path): readonly Row[] =>
    expandRepeats(readRows(list, path), report)
  const allSteps = unroll(file['steps'], ['steps'])
  const allFlows = clients.map(({ flow }, at) => limitFlow(unroll(flow, ['clients', at, 'flow']), at, report))
  if (findings.length > 0) return { plain: written, findings, findWritten: (path) => path }

  const expandLogins = prepareLogins(file, [allSteps, ...allFlows].flat(), report)
  const steps = expandPauses(expandLogins(allSteps), report)
  const flows = allFlows.map((rows, at) => expandWaits(expandLogins(rows), clients[at]?.['arrival'] ?? null, report))
  const plainClients = flows.map(({ flow, arrival }, at) => ({ ...clients[at], arrival, flow: listValues(flow) }))
  const plain = {
    ...file,
    ...(steps.length === 0 ? {} : { steps: listValues(steps) }),
    ...(clients.length === 0 ? {} : { clients: plainClients }),
  }
  return {
    plain: isEqualJson(plain, written) ? written : plain,
    findings,
    findWritten(path) {
      const [list, at, key, position] = path
      if (list === 'steps') return follow(steps[Number(at)], path.slice(2)) ?? path
      // The flow of a parsed scenario has only the requests, each with its waits.
      const requests = flows[Number(at)]?.flow.filter(({ value }) => isRequestRow(value))
      return (list === 'clients' && key === 'flow' ? follow(requests?.[Number(position)], path.slice(4)) : null) ?? path
    },
  }
}

const listValues = (rows: readonly Row[]): readonly JsonObject[] => rows.map(({ value }) => value)

const follow = (row: Row | undefined, rest: Path): Path | null => (row === undefined ? null : [...row.path, ...rest])

/** Returns no rows for a flow that is too long, so that many such flows do not fill the memory. */
function limitFlow(rows: readonly Row[], at: number, report: Report): readonly Row[] {
  // A group is left only if its repeats have exceeded their own limit.
  if (rows.some(({ value }) => value['steps'] !== undefined)) return []
  const requests = rows.filter(({ value }) => isRequestRow(value)).length
  if (requests > 0 && requests <= FLOW_REQUESTS_MAX) return rows
  const message =
    requests === 0
      ? 'a flow needs a request: add one, such as { get: sys/health }'
      : `a job would send ${requests} requests, but the limit is ${FLOW_REQUESTS_MAX}: shorten the flow, and start more jobs`
  report(problem(['clients', at, 'flow'], message))
  return []
}
