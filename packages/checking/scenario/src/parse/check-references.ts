/**
 * Checks between the parts of a scenario: saved names, names of clients, and faults.
 * Steps and clients run at the same time, so each flow has its own saved names. The `values` of the file, and
 * those that `given` saves, belong to all.
 */

import { explainMissingFault } from '@fourtwelve/runtime-contract'
import { dialectOf, formatDuration, micros, MICROS_PER_SECOND, sumBy, type Method } from '@fourtwelve/protocol'
import type { MetricReference } from '../model/metric-expression.ts'
import { closestMatch } from '../problems/closest-match.ts'
import { MISSING_DURATION, problem, type Finding, type Path } from '../problems/problem.ts'
import type { RequestTemplate } from '../model/request-template.ts'
import { namesUsedBy, SESSION_NAME, type NameUse } from '../schema/placeholders.ts'
import { listWrittenRequests, type Given, type PlannedFault, type Scenario } from '../model/scenario.ts'
import { TOKEN_WORDS, VERBS } from '../schema/request.ts'
import { findJobRate, listHandedValues } from '../model/hand-overs.ts'
import { checkHandOvers, checkLeads } from './check-hand-overs.ts'

export function checkReferences(scenario: Scenario): Finding[] {
  // The other checks follow hand-overs, so those must be right first.
  const ofHandOvers = checkHandOvers(scenario.clients)
  if (ofHandOvers.length > 0) return ofHandOvers
  return [
    ...Object.keys(scenario.values).flatMap((name) => reservedName(name, ['values', name])),
    ...savedBeforeUsed(scenario),
    ...clientNames(scenario),
    ...metricClients(scenario),
    ...runLength(scenario),
    ...checkLeads(scenario),
    ...missingFaults(scenario),
    ...hasSomethingToRun(scenario),
  ]
}

const checkGivenNames = (given: Given, saved: Set<string>): Finding[] =>
  listWrittenRequests(given).flatMap((request, at) => useAndSave(request, ['given', 'requests', at], saved))

/** Checks the `given` of a cluster for other programs, where only a later request of it can use a saved value. */
export function checkServedGiven(given: Given): Finding[] {
  const requests = listWrittenRequests(given)
  const unused = requests.flatMap(({ save }, at) => {
    const used = requests.slice(at + 1).flatMap((later) => (save.length === 0 ? [] : namesUsedBy(later)))
    return save.filter(({ name }) => !used.some((use) => use.name === name)).map(({ name }) => ({ name, at }))
  })
  return [
    ...checkGivenNames(given, new Set()),
    ...unused.map(({ name, at }) =>
      problem(
        ['given', 'requests', at, 'save'],
        `no later request uses "${name}", and your program cannot get it: remove it, and send the request from the program, or from --setup of exec and grade`,
      ),
    ),
  ]
}

function savedBeforeUsed(scenario: Scenario): Finding[] {
  const values = new Set(Object.keys(scenario.values))
  const findings = checkGivenNames(scenario.given, values)
  const saved = new Set(values)
  for (const [at, step] of scenario.steps.entries()) {
    if (step.kind === 'request') findings.push(...useAndSave(step.request, ['steps', at], saved))
  }
  for (const [at, client] of scenario.clients.entries()) {
    const ofFlow = new Set([...values, SESSION_NAME])
    for (const [row, request] of client.flow.entries()) {
      for (const { name } of listHandedValues(request, scenario.clients)) ofFlow.add(name)
      findings.push(...useAndSave(request, ['clients', at, 'flow', row], ofFlow, saved))
    }
  }
  return findings
}

/** Checks the names that a request uses, then adds those that it saves. A flow cannot use the names `ofSteps`. */
function useAndSave(
  request: RequestTemplate,
  path: Path,
  saved: Set<string>,
  ofSteps?: ReadonlySet<string>,
): Finding[] {
  const unknown = namesUsedBy(request).flatMap(({ name, where }): Finding[] => {
    if (saved.has(name)) return []
    const place = [...path, ...placeOf(where, request)]
    if (ofSteps?.has(name) === true)
      return [problem(place, `a step saves "${name}", but clients start before it: save it in \`given.requests\``)]
    return [unknownName(place, `no earlier request saves "${name}"`, name, [...saved])]
  })
  const reserved = request.save.flatMap(({ name }) => reservedName(name, [...path, 'save', name]))
  for (const { name } of request.save) saved.add(name)
  return [...unknown, ...reserved]
}

function reservedName(name: string, path: Path): Finding[] {
  return TOKEN_WORDS.includes(name) || name === SESSION_NAME
    ? [{ ...problem(path, `"${name}" is reserved: choose another name`), at: 'key' }]
    : []
}

function placeOf(where: NameUse['where'], { method }: RequestTemplate): Path {
  switch (where) {
    case 'path':
      return [verbOf(method)]
    case 'expect':
      return ['expect', 'body']
    case 'query':
    case 'body':
    case 'token':
    case 'index':
      return [where]
  }
}

const verbOf = (method: Method): string => Object.entries(VERBS).find(([, known]) => known === method)?.[0] ?? method

function clientNames(scenario: Scenario): Finding[] {
  const seen = new Set<string>()
  return scenario.clients.flatMap(({ name }, at): Finding[] => {
    if (seen.has(name)) return [problem(['clients', at, 'name'], `duplicate name "${name}"`)]
    seen.add(name)
    return []
  })
}

function metricClients(scenario: Scenario): Finding[] {
  const fromSteps = scenario.steps.flatMap((step) => (step.kind === 'request' ? [step.client] : []))
  const names = [...new Set([...scenario.clients.map((client) => client.name), ...fromSteps])]
  const unknown = (metric: MetricReference, path: Path): Finding[] => {
    if (metric.client !== null && !names.includes(metric.client))
      return [unknownName(path, `unknown client "${metric.client}"`, metric.client, names)]
    const hasJobs = scenario.clients.some(({ name }) => (metric.client ?? name) === name)
    return metric.name === 'job_time' && !hasJobs
      ? [problem(path, 'job_time measures the jobs of `clients`: for steps, use latency')]
      : []
  }
  const { expect } = scenario
  return [
    ...expect.thresholds.flatMap((row) => unknown(row.metric, ['expect', 'thresholds', row.reference])),
    ...(expect.liveThresholds ?? []).flatMap((row) =>
      unknown(row.metric, ['expect', 'live', 'thresholds', row.reference]),
    ),
    ...expect.mustHappen.flatMap((row, at) => unknown(row.metric, ['expect', 'must_happen', at])),
  ]
}

/** The longest allowed run, because a simulation gives up after this many simulated days. */
const PLANNED_DAYS_MAX = 3_650

/** Returns the microseconds that a run takes at least. */
export const sumPlannedTime = ({ duration, steps }: Scenario): number =>
  Math.max(
    duration ?? 0,
    sumBy(steps, (step) => (step.kind === 'wait' ? step.for : 0)),
  )

function runLength(scenario: Scenario): Finding[] {
  const { duration, clients } = scenario
  if (sumPlannedTime(scenario) > PLANNED_DAYS_MAX * 86_400e6) {
    const key = duration === sumPlannedTime(scenario) ? 'duration' : 'steps'
    return [problem([key], `the run takes longer than the limit of ${PLANNED_DAYS_MAX} days: shorten it`)]
  }
  if (duration === null) {
    return clients.length === 0 ? [] : [problem(['duration'], MISSING_DURATION)]
  }
  return [...tooManyFlows(scenario, duration), ...lateFaults(scenario, duration)]
}

/** The maximum number of jobs that a client's rate may give over the scenario's duration. */
const FLOWS_MAX = 5_000_000

function tooManyFlows({ clients }: Scenario, duration: number): Finding[] {
  return clients.flatMap((client, row): Finding[] => {
    const flows = Math.round((duration / MICROS_PER_SECOND) * findJobRate(client, clients))
    return flows <= FLOWS_MAX
      ? []
      : [
          problem(
            ['clients', row, 'arrival'],
            `starts ${flows} flows, but the limit is ${FLOWS_MAX}: reduce the rate or the duration`,
          ),
        ]
  })
}

/** Reports faults that would start at or after `duration`, when the cooldown may already have begun. */
function lateFaults({ faults }: Scenario, duration: number): Finding[] {
  return faults.flatMap((fault, row): Finding[] => {
    const [time, key] = fault.kind === 'once' ? [fault.at, 'at'] : [fault.from, 'from']
    if (time < duration) return []
    return [problem(['faults', row, key], `must be before \`duration\` (${formatDuration(micros(duration))})`)]
  })
}

function missingFaults({ server, steps, faults }: Scenario): Finding[] {
  const check = (fault: PlannedFault, path: Path): Finding[] => {
    const message = explainMissingFault(fault, dialectOf(server))
    return message === null ? [] : [problem(path, message)]
  }
  return [
    ...steps.flatMap((step, at) => (step.kind === 'fault' ? check(step.fault, ['steps', at]) : [])),
    ...faults.flatMap((row, at) =>
      (row.kind === 'once' ? [row.fault] : row.faults).flatMap((fault) => check(fault, ['faults', at])),
    ),
  ]
}

const hasSomethingToRun = ({ steps, clients }: Scenario): Finding[] =>
  steps.length > 0 || clients.length > 0 ? [] : [problem([], 'nothing to run: add `steps` or `clients`')]

function unknownName(path: Path, message: string, name: string, known: readonly string[]): Finding {
  const suggestion = closestMatch(name, known)
  const names = known.filter((other) => other !== SESSION_NAME)
  const list = suggestion !== null || names.length === 0 ? '' : `: use ${names.join(', ')}`
  return problem(path, `${message}${list}`, suggestion)
}
