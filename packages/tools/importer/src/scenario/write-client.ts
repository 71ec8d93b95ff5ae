/** Generates the YAML text of a scenario's clients, with explanatory comments. */

import { PROGRAM_NAMES, type ProgramName } from '@fourtwelve/client'
import { findPercentile, sumBy, type JsonObject } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { countJobs, describeJob, type Client } from '../jobs/clients.ts'
import { describeHandOver, listHandOvers } from '../jobs/hand-overs.ts'
import { mustBeOnlyReader } from '../jobs/writers.ts'
import { writeDurations } from './durations.ts'
import { comment, inline } from './yaml-text.ts'
import { createsToken } from './flow-line.ts'
import type { Flow, OtherWrites } from './flows.ts'

/** The most jobs that a client may start for each write that it waits for, which is the limit of `per_hand_over`. */
const READERS_MAX = 100
const ROLES_NAMED_MAX = 5

function writeArrival({ client, writer }: Flow, duration: number): JsonObject {
  const { arrival, rate, leads, kind } = client
  if (writer === null) {
    const burst = Math.min(arrival.burst, Math.ceil(rate * duration))
    return {
      rate: formatRate(rate),
      ...(arrival.isRegular ? {} : { executor: 'poisson' }),
      ...(burst > 1 ? { burst } : {}),
    }
  }
  const untilWrite = sumBy(
    writer.pauses.slice(1, (client.writer?.at ?? 0) + 1),
    (pauses) => findPercentile(Float64Array.from(pauses).sort(), 50) ?? 0,
  )
  const ahead = kind.wait?.at === 0 ? undefined : writeDurations(leads.map((lead) => Math.max(0, lead - untilWrite)))
  const jobs = Math.min(mustBeOnlyReader(kind) ? 1 : READERS_MAX, Number((rate / writer.rate).toPrecision(2)))
  return { per_hand_over: jobs, ...(ahead === undefined ? {} : { ahead }) }
}

/** Describes how the log reveals each program that sends only Go's default User-Agent. */
const PROGRAM_SIGNS: Readonly<Partial<Record<ProgramName, string>>> = {
  cli: "a guess: it has Go's User-Agent, and asks for the version of a KV mount",
  terraform: 'by the name of its child token, or its User-Agent',
}

/**
 * Generates the `client` key, which names the program that runs the jobs. If the program is unknown but the client is
 * named like one, the key is `other`, because `compare` would otherwise infer the program from the name.
 */
function writeProgram({ name, kind }: Client): readonly string[] {
  if (kind.program !== null)
    return [`    client: ${kind.program} # ${PROGRAM_SIGNS[kind.program] ?? 'by its User-Agent'}`]
  return PROGRAM_NAMES.some((program) => program === name)
    ? ['    client: other # the log does not name the program']
    : []
}

export function writeClient(flow: Flow, duration: number, hasLog: boolean): readonly string[] {
  const { client, lines } = flow
  const { reads, oldReads, missingReads, afterOwnWrite } = client.observed
  const ownWrite = afterOwnWrite > 0 && afterOwnWrite === oldReads + missingReads ? { own_write: true } : {}
  const observed = { jobs: countJobs(client), old_reads: oldReads, missing_reads: missingReads, ...ownWrite }
  return [
    ...(hasLog ? comment(describeClient(client), '  ') : []),
    `  - name: ${inline(client.name)}`,
    ...writeProgram(client),
    ...(lines.some(createsToken) ? ['    imported: true'] : []),
    ...(reads === 0 ? [] : [`    observed: ${inline(observed)}`]),
    `    arrival: ${inline(writeArrival(flow, duration))}`,
    '    routing: random',
    '    flow:',
    ...lines.map(({ request, comment: text = '' }) => `      - ${inline(request)}${text === '' ? '' : ` # ${text}`}`),
  ]
}

export const writeOtherWrites = ({ name, reader, rate, request }: OtherWrites): readonly string[] => [
  ...comment(
    `This client is made up. It changes what ${reader} reads as often as the log does. No job waits for it.`,
    '  ',
  ),
  `  - name: ${inline(name)}`,
  `    arrival: ${inline({ rate: formatRate(rate), executor: 'poisson' })}`,
  '    routing: random',
  '    flow:',
  `      - ${inline(request)}`,
]

function describeClient(client: Client): string {
  const { kind, others, arrival, adjusted } = client
  if (kind.starts.length === 0)
    return 'This client is made up. It sends a write from the log that another client waits for.'
  const roles = [...new Set(others.map(({ role }) => role))]
  const more = roles.length > ROLES_NAMED_MAX ? ` and ${count(roles.length - ROLES_NAMED_MAX, 'more role')}` : ''
  const similar = count(
    sumBy(others, ({ starts }) => starts.length),
    'similar job',
  )
  const reason = adjusted === 'raised' ? 'so that a short run has some' : 'because lag cannot hurt these jobs'
  return [
    `${count(kind.starts.length, 'job')}: ${describeJob(kind)}.`,
    ...listHandOvers([client]).flatMap((one) => (one.isSimulated ? `Hand-over: ${describeHandOver(one)}` : [])),
    ...(others.length === 0
      ? []
      : [`It also stands in for ${similar} of ${roles.slice(0, ROLES_NAMED_MAX).join(', ')}${more}.`]),
    ...(arrival.peak > 2 * Math.max(1, arrival.rate) ? [`Up to ${arrival.peak} began within a second.`] : []),
    ...(adjusted === null ? [] : [`The rate is ${adjusted} from ${formatRate(arrival.rate)}, ${reason}.`]),
  ].join(' ')
}

const RATE_MIN = 1e-6

export function formatRate(perSecond: number): string {
  const round = (rate: number): number => Math.max(RATE_MIN, Number(rate.toPrecision(2)))
  if (round(perSecond) >= 1) return `${round(perSecond)}/s`
  return round(perSecond * 60) >= 1 ? `${round(perSecond * 60)}/min` : `${round(perSecond * 3_600)}/h`
}
