/** Decides, before any request, whether a scenario may run on a real cluster, and what it will create there. */

import {
  formatDuration,
  micros,
  seconds,
  sum,
  type Micros,
  type JsonValue,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { givenRequests } from '@fourtwelve/scenario/simulated'
import {
  collectSharedValues,
  describeFault,
  describeFaultRow,
  findJobRate,
  initialValues,
  listWriters,
  requestOf,
  sumPlannedTime,
  type ClientLoad,
  type RequestTemplate,
  type Scenario,
} from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { ANY_SESSION, isNamedForJob, Layout, NAMED_FOR_JOBS_MAX } from '../sandbox/layout.ts'
import { Refusal } from '../sandbox/refusal.ts'
import { listIssued, moveRequest } from '../sandbox/sandbox.ts'
import { createState, ROOT, type SandboxedRequest, type SandboxState } from '../sandbox/state.ts'
import { listUnjudgedReads, type MovedTemplate, type UnjudgedReads } from './read-backs.ts'

const RUN_SECONDS_MAX = 1_800
/** A run is stopped this many seconds after its planned end. */
export const OVERTIME_SECONDS_MAX = 300
/** This margin is added to the TTL of the run's tokens, to cover the setup and any overtime. */
const TOKEN_MARGIN_SECONDS = 600
const REFUSALS_SHOWN_MAX = 8
/** A placeholder for a saved value that is not known before the run. No name of a mount or policy may have a tilde. */
const UNKNOWN = '~saved'

export interface Plan {
  readonly scenario: Scenario
  readonly layout: Layout
  /** The scenario's requests that are sent with the user's own token. */
  readonly ofUser: readonly (SandboxedRequest & Pick<VaultRequest, 'method'>)[]
  readonly hasBatchTokens: boolean
  readonly hasWrapping: boolean
  /**
   * For each client, the reads that depend on an earlier write, but whose responses cannot show whether they are stale.
   */
  readonly unjudgedReads: ReadonlyMap<string, UnjudgedReads>
  /** An upper estimate of how long the run takes if every request is answered at once. */
  readonly time: Micros
}

/** Returns the plan of a real run. Throws a UserError that lists the parts of the scenario that are refused. */
export function checkScenario(scenario: Scenario): Plan {
  const pauses = scenario.clients.map((client) => sumLongestPauses(client, scenario.clients))
  const time = micros(sumPlannedTime(scenario) + Math.max(0, ...pauses))
  const layout = new Layout(Math.ceil(time / seconds(60)) * 60 + TOKEN_MARGIN_SECONDS)
  const state = createState(layout)
  const refusals = [...checkWhole(scenario, time)]
  const ofUser: Plan['ofUser'][number][] = []
  let hasBatchTokens = false
  let hasWrapping = false
  const check = (place: string, shown: string, request: VaultRequest, isGiven: boolean): SandboxedRequest | null => {
    try {
      const moved = moveRequest(request, state, isGiven)
      if (moved?.sender === 'user') ofUser.push({ ...moved, method: request.method })
      if (moved?.alias !== undefined) state.credentials.add('token', moved.alias, moved.alias)
      hasBatchTokens ||= /type":"(?:default-)?batch"/.test(JSON.stringify(moved?.body ?? {}))
      hasWrapping ||= moved?.wrapTtl !== undefined
      return moved
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      refusals.push(`${place}: ${request.method} ${shown}: ${error.message}`)
      return null
    }
  }
  const checkTemplate = (
    place: string,
    template: RequestTemplate,
    saved: Map<string, JsonValue>,
    isGiven: boolean = false,
  ): SandboxedRequest | null => {
    if (template.remoteAddress !== null) refusals.push(`${place}: remote_address: a real server sees the real address`)
    const moved = check(place, template.path, requestOf(template, saved, ROOT), isGiven)
    savePlaceholders(template, moved, saved, state)
    return moved
  }

  const shared = collectSharedValues(scenario)
  for (const { place, path, complete } of givenRequests({ ...scenario.given, requests: [] })) {
    const request = complete([], ROOT)
    if (request !== null) check(place, path, request, true)
  }
  for (const template of scenario.given.requests) checkTemplate(template.place, template, shared, true)
  const saved = new Map(shared)
  for (const [at, step] of scenario.steps.entries()) {
    if (step.kind === 'request') checkTemplate(`step ${at + 1}`, step.request, saved)
    if (step.kind === 'fault' && step.fault.kind !== 'lag')
      refusals.push(`step ${at + 1}: ${describeFault(step.fault, step.for)}: ${NO_FAULTS}`)
  }
  const flows = new Map<ClientLoad, readonly MovedTemplate[]>()
  const handed = new Map<string, readonly (readonly [string, JsonValue])[]>()
  const checkFlow = (client: ClientLoad): void => {
    if (flows.has(client)) return
    listWriters(client, scenario.clients).forEach(checkFlow)
    const ofFlow = initialValues(shared, ANY_SESSION)
    const checked = client.flow.flatMap((template, at) => {
      for (const [name, value] of handed.get(template.after ?? '') ?? []) ofFlow.set(name, value)
      const moved = checkTemplate(`client ${client.name}, request ${at + 1}`, template, ofFlow)
      if (template.handOver !== undefined)
        handed.set(
          template.handOver,
          template.save.map(({ name }) => [name, ofFlow.get(name) ?? UNKNOWN]),
        )
      return moved === null ? [] : { template, moved }
    })
    flows.set(client, checked)
  }
  scenario.clients.forEach(checkFlow)
  refusals.push(...checkJobNames(scenario, flows))
  if (refusals.length > 0) throw new UserError(describeRefusals(refusals))
  layout.close()
  return {
    scenario,
    layout,
    ofUser,
    hasBatchTokens,
    hasWrapping,
    unjudgedReads: listUnjudgedReads(scenario, flows),
    time,
  }
}

/** A job that waits for a hand-over ends after the pauses of its writer, too. */
function sumLongestPauses(client: ClientLoad, clients: readonly ClientLoad[]): number {
  const { arrival, flow } = client
  const before = [
    Math.max(0, ...('ahead' in arrival ? arrival.ahead : [])),
    ...listWriters(client, clients).map((writer) => sumLongestPauses(writer, clients)),
  ]
  const own = flow.map(({ pause, longerPauses = [] }) => pause + Math.max(0, ...longerPauses))
  return sum([...before, ...own])
}

/** Refuses a run whose jobs would probably reach the limit of their own mounts and policies. */
function* checkJobNames(
  { clients, duration }: Scenario,
  flows: ReadonlyMap<ClientLoad, readonly MovedTemplate[]>,
): Iterable<string> {
  let created = 0
  for (const [client, flow] of flows) {
    const perJob = flow.filter(({ moved }) => moved.creates !== undefined && isNamedForJob(moved.path)).length
    const jobs = (findJobRate(client, clients) * (duration ?? 0)) / seconds(1)
    created += perJob * Math.min(jobs, client.flowsMax ?? Infinity, client.sessions ?? Infinity)
  }
  if (created > NAMED_FOR_JOBS_MAX)
    yield `its jobs create about ${Math.round(created)} mounts and policies, and the limit is ${NAMED_FOR_JOBS_MAX}: shorten \`duration\``
}

const NO_FAULTS = 'it cannot inject a fault into a real cluster'

function* checkWhole(scenario: Scenario, time: Micros): Iterable<string> {
  if (scenario.topology.length > 1) yield 'topology: it has several clusters, and --against runs on only one'
  if (scenario.runtime === 'simulation') yield 'runtime: it needs the exact times of a simulation'
  if (time > seconds(RUN_SECONDS_MAX))
    yield `it takes longer than the limit of ${formatDuration(seconds(RUN_SECONDS_MAX))}: shorten \`duration\` and the waits`
  for (const row of scenario.faults)
    if ((row.kind === 'once' ? [row.fault] : row.faults).some(({ kind }) => kind !== 'lag'))
      yield `faults: ${describeFaultRow(row)}: ${NO_FAULTS}`
}

/**
 * Saves placeholders for the values that a request would save. A refused request is treated as if it had issued a
 * token, so that later requests do not report the same mistake again.
 */
function savePlaceholders(
  { save }: RequestTemplate,
  moved: SandboxedRequest | null,
  saved: Map<string, JsonValue>,
  { credentials }: SandboxState,
): void {
  const issued = listIssued(moved ?? { path: 'auth/token/', body: {} })
  for (const one of save) {
    const kind = one.from === 'body' ? issued[one.path.join('.')] : undefined
    saved.set(one.name, kind === undefined ? UNKNOWN : credentials.add(kind, `${UNKNOWN}-${kind}`, `~${kind}`))
  }
}

function describeRefusals(refusals: readonly string[]): string {
  const more = refusals.length - REFUSALS_SHOWN_MAX
  return [
    'it cannot run on a real cluster, and nothing was sent:',
    ...refusals.slice(0, REFUSALS_SHOWN_MAX).map((text) => `  - ${text}`),
    ...(more > 0 ? [`  - and ${more} more`] : []),
  ].join('\n')
}
