/**
 * Generates the scenario's key `lag_errors`, which lists the logged errors that lag caused, each with the requests of
 * the flows that simulate it.
 */

import { asText, type JsonObject } from '@fourtwelve/protocol'
import { LAG_ERRORS_MAX } from '@fourtwelve/scenario'
import { takeName } from '../jobs/clients.ts'
import type { TypicalStep } from '../jobs/kinds.ts'
import { describeHarmless, describeRequest, type LagErrorKind } from '../lag/lag-errors.ts'
import { ANYONE, matchesPath } from '../lag/request-kinds.ts'
import { isUnwrap } from '../log/operation.ts'
import type { FlowLine } from './flow-line.ts'
import type { Flow } from './flows.ts'
import { comment, inline } from './yaml-text.ts'

export const OWN_WRITE =
  'With `own_write: true`, the write and the later request had the same token and address. If one process sent both, X-Vault-Index is safe, too.'

const PURPOSE =
  'Lag has caused these errors in the log. Unless the simulation reproduces them, compare calls a mitigation safe ' +
  `only if it takes all reads off the standbys. ${OWN_WRITE}`

const SILENT =
  'A row with `silent` counts changes that a standby accepted, and so did not store, as little as `pause` after a ' +
  'related change. It counts only if the lag can reach `pause`.'

/**
 * Returns the YAML lines of the scenario's key `lag_errors`, with its comments. `lost` holds further rows for that key,
 * which describe the changes that a standby accepted but did not store.
 */
export function writeLagErrors(
  kinds: readonly LagErrorKind[],
  lost: readonly JsonObject[],
  flows: readonly Flow[],
): readonly string[] {
  const harmful = kinds.filter(({ isHarmless }) => !isHarmless)
  const rows = listLagErrors(harmful, lost, flows).map((row) => `  - ${inline(row)}`)
  const purpose = lost.length === 0 ? PURPOSE : `${PURPOSE} ${SILENT}`
  const harmless = describeHarmless(kinds)
  return [
    ...(harmless === null ? [] : ['', ...comment(harmless)]),
    ...(rows.length === 0 ? [] : ['', ...comment(purpose), 'lag_errors:', ...rows]),
  ]
}

function listLagErrors(
  kinds: readonly LagErrorKind[],
  lost: readonly JsonObject[],
  flows: readonly Flow[],
): readonly JsonObject[] {
  const rows = kinds.map((kind): JsonObject => {
    const simulatedAs = flows.flatMap((flow) => findRequests(kind, flow)).slice(0, LAG_ERRORS_MAX)
    return {
      client: takeName(kind.role, '', new Set()),
      request: describeRequest(kind),
      errors: kind.errors,
      requests: kind.requests,
      ...(kind.retried === 0 ? {} : { retried: kind.retried }),
      ...(kind.isCertain ? {} : { certain: false }),
      ...(kind.isOwnWrite ? { own_write: true } : {}),
      ...(simulatedAs.length === 0 ? {} : { simulated_as: simulatedAs }),
    }
  })
  return limitRows([...rows, ...lost])
}

/**
 * Cuts rows to the limit. Those with a pause must come last, the shortest first. The last row that remains stands for
 * all that are cut off, so only what closes all of them may close it.
 */
export function limitRows(rows: readonly JsonObject[]): readonly JsonObject[] {
  if (rows.length <= LAG_ERRORS_MAX) return rows
  const rest = rows.slice(LAG_ERRORS_MAX - 1)
  const isOwnWrite = rest.every((row) => 'own_write' in row)
  return [...rows.slice(0, LAG_ERRORS_MAX - 1), { ...rest[0], own_write: isOwnWrite, simulated_as: [] }]
}

/** A request of a flow, together with the step of the logged jobs that it simulates. */
export interface StepLine {
  readonly line: FlowLine
  readonly step: TypicalStep
}

/** Returns the requests of a flow whose steps have this role, path pattern and action. */
export const findLines = (
  { role, path, actions }: Pick<LagErrorKind, 'role' | 'path' | 'actions'>,
  { client, lines }: Flow,
): readonly StepLine[] =>
  lines.flatMap((line) => {
    const step = client.kind.steps[line.at ?? -1]
    if (step === undefined || !actions.has(step.operation.action) || !matchesPath(path, step.operation)) return []
    // An unwrap matches for any role, because the log does not show who uses a wrapping token.
    return client.kind.role === role || role === ANYONE || isUnwrap(step.operation) ? [{ line, step }] : []
  })

/** Returns the method and the path of a flow's request, such as `GET secret/data/db`. */
export function nameLine({ request }: FlowLine): string {
  const [verb = '', written] = Object.entries(request)[0] ?? []
  return `${verb.toUpperCase()} ${asText(written).replace(/\?.*/, '')}`
}

function findRequests(kind: LagErrorKind, flow: Flow): readonly JsonObject[] {
  const requests = new Set(findLines(kind, flow).map(({ line }) => nameLine(line)))
  return Array.from(requests, (request) => ({ client: flow.client.name, request }))
}
