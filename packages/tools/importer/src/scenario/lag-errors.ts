/**
 * Generates the scenario's key `lag_errors`, which lists the logged errors that lag caused, each with the requests of
 * the flows that simulate it.
 */

import { asText, type JsonObject } from '@fourtwelve/protocol'
import { LAG_ERRORS_MAX } from '@fourtwelve/scenario'
import { takeName } from '../jobs/clients.ts'
import { describeHarmless, describeRequest, type LagErrorKind } from '../lag/lag-errors.ts'
import { ANYONE, matchesPath } from '../lag/request-kinds.ts'
import type { SilentKind } from '../lag/silent-requests.ts'
import { isRead, isUnwrap, type Operation } from '../log/operation.ts'
import type { Flow } from './flows.ts'
import { comment, inline } from './yaml-text.ts'

export const OWN_WRITE =
  'With `own_write: true`, one program sent both the write and the later request, so sending X-Vault-Index is safe, too.'

const PURPOSE =
  'Lag has caused these errors in the log. Unless the simulation reproduces them, compare calls a mitigation safe ' +
  `only if it takes all reads off the standbys. ${OWN_WRITE}`

const SILENT =
  'A row with `silent` counts requests that a standby accepted right after a write that they depend on. They got no ' +
  'error, but may have done nothing or returned stale data, and no flow simulates that.'

/**
 * Returns the groups of silent requests (accepted by a standby right after a write that they depend on) for which no
 * flow simulates that dependency.
 */
export const findUnsimulated = (kinds: readonly SilentKind[], flows: readonly Flow[]): readonly SilentKind[] =>
  kinds.filter((kind) => !flows.some((flow) => simulatesDependency(kind, flow)))

/**
 * Whether a flow's client represents jobs that send these requests after a write that they depend on and that passes
 * `isWanted`, and the flow simulates that step with its write. Jobs that were merged into the client have no steps in
 * the flow, so a step with the same action and the same need stands for theirs.
 */
export function simulatesDependency(
  { role, path, actions }: Pick<SilentKind, 'role' | 'path' | 'actions'>,
  { client, lines }: Flow,
  isWanted: (write: Operation | undefined, isOfSameJob: boolean) => boolean = () => true,
): boolean {
  const simulated = lines.flatMap(({ at, hasSource, replaces, isSimilar }) => {
    const step = client.kind.steps[at ?? -1]
    if (step === undefined || !actions.has(step.operation.action) || hasSource !== true) return []
    // A KV read that replaces another read is just as stale, so it counts. A replacement for a change does not,
    // because it cannot be lost silently as the real change can.
    return isRead(step.operation.action) || (replaces === undefined && isSimilar !== true) ? [step] : []
  })
  return [client.kind, ...client.others].some(
    (kind) =>
      kind.role === role &&
      kind.steps.some(
        (step) =>
          matchesPath(path, step.operation) &&
          isWanted(kind.steps[step.readsBack ?? -1]?.operation ?? step.follows?.write, step.readsBack !== null) &&
          simulated.some((own) => (kind === client.kind ? own === step : own.need === step.need)),
      ),
  )
}

export function writeLagErrors(
  kinds: readonly LagErrorKind[],
  silent: readonly SilentKind[],
  flows: readonly Flow[],
): readonly string[] {
  const harmful = kinds.filter(({ isHarmless }) => !isHarmless)
  const rows = listLagErrors(harmful, silent, flows).map((row) => `  - ${inline(row)}`)
  const purpose = silent.length === 0 ? PURPOSE : `${PURPOSE} ${SILENT}`
  const harmless = describeHarmless(kinds)
  return [
    ...(harmless === null ? [] : ['', ...comment(harmless)]),
    ...(rows.length === 0 ? [] : ['', ...comment(purpose), 'lag_errors:', ...rows]),
  ]
}

function listLagErrors(
  kinds: readonly LagErrorKind[],
  silent: readonly SilentKind[],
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
  for (const kind of silent) {
    const client = takeName(kind.role, '', new Set())
    const counts = { errors: kind.silent, requests: kind.requests }
    rows.push({
      client,
      request: describeRequest(kind),
      ...counts,
      silent: true,
      ...(kind.isCertain ? {} : { certain: false }),
      ...(kind.isOwnWrite ? { own_write: true } : {}),
    })
  }
  if (rows.length <= LAG_ERRORS_MAX) return rows
  // Errors that no flow simulates come first, so that the limit does not cut them off: they decide the verdict.
  return rows.toSorted((a, b) => Number('simulated_as' in a) - Number('simulated_as' in b)).slice(0, LAG_ERRORS_MAX)
}

function findRequests({ role, path, actions }: LagErrorKind, { client, lines }: Flow): readonly JsonObject[] {
  const requests = lines.flatMap(({ at, request }) => {
    const operation = client.kind.steps[at ?? -1]?.operation
    if (operation === undefined || !actions.has(operation.action) || !matchesPath(path, operation)) return []
    // An unwrap matches for any role, because the log does not show who uses a wrapping token.
    if (client.kind.role !== role && role !== ANYONE && !isUnwrap(operation)) return []
    const [verb = '', written] = Object.entries(request)[0] ?? []
    return `${verb.toUpperCase()} ${asText(written).replace(/\?.*/, '')}`
  })
  return [...new Set(requests)].map((request) => ({ client: client.name, request }))
}
