/** Chooses the kinds of jobs that become clients of a scenario, and how often each is played. */

import { count } from '@fourtwelve/report/text'
import { isRead, isWrite } from '../log/operation.ts'
import { measureArrival, type Arrival } from './arrival.ts'
import { measureDelays, shortenDelays } from './delays.ts'
import { closeGaps, type Gap } from './gaps.ts'
import { findLogin, type Trait } from './job.ts'
import type { Kind } from './kinds.ts'

export const CLIENTS_DEFAULT = 10
export const CLIENTS_MAX = 100
/** Jobs that lag cannot hurt only add load, so a few clients are enough for them. */
const HARMLESS_SHARE = 0.2
/** Each client gets this share of an average client's jobs at least, so that a comparison meets its failures. */
const RARE_SHARE = 0.2
const NAME_LENGTH_MAX = 48

export interface Client {
  readonly name: string
  readonly kind: Kind
  /** Similar kinds that have no client of their own. */
  readonly others: readonly Kind[]
  /** As the log has it, for the kind and the others. */
  readonly arrival: Arrival
  /** Jobs in a second, in the scenario. */
  readonly rate: number
  /** Why that is not the rate of the log. */
  readonly adjusted: 'raised' | 'lowered' | null
}

interface Choice {
  /** In milliseconds, without the gaps. */
  readonly logTime: number
  readonly gaps: readonly Gap[]
  /** How much busier than its average the log is at its peak. */
  readonly peakFactor: number
  readonly clientsMax: number
}

/** Lag can hurt a job that uses a new token, or reads what it wrote. */
const isExposed = ({ steps, traits }: Kind): boolean =>
  findLogin(steps) !== null || traits.includes('uses-token') || traits.includes('reads-back')

/** `kinds` has the largest first. */
export function chooseClients(kinds: readonly Kind[], choice: Choice): readonly Client[] {
  const { logTime, gaps, peakFactor, clientsMax } = choice
  const [exposed, harmless] = [kinds.filter(isExposed), kinds.filter((kind) => !isExposed(kind))]
  const reserved = Math.min(harmless.length, Math.floor(HARMLESS_SHARE * clientsMax))
  const first = gather(exposed, clientsMax - reserved)
  const groups = [...first, ...gather(harmless, clientsMax - first.length)]
  const measured = groups.map(({ kind, others }) => {
    const times = [kind, ...others].flatMap(({ starts }) => starts)
    const arrival = measureArrival(closeGaps(times, gaps), logTime)
    return { kind, others, arrival, rate: arrival.rate * peakFactor }
  })
  const sumRates = (clients: typeof measured): number => clients.reduce((sum, { rate }) => sum + rate, 0)
  const exposedRate = sumRates(measured.slice(0, first.length))
  // A comparison plays some hundred jobs. The polls of Agents must not crowd out those that can fail.
  const thinning = exposedRate === 0 ? 1 : Math.min(1, exposedRate / sumRates(measured.slice(first.length)))
  const rateMin = (RARE_SHARE * exposedRate) / first.length
  const names = new Set<string>()
  const loggingIn = new Set(kinds.flatMap(({ role, steps }) => (findLogin(steps) === null ? [] : role)))
  return measured.map((client, at): Client => {
    const rate = at < first.length ? Math.max(client.rate, rateMin) : client.rate * thinning
    const adjusted = rate > client.rate ? 'raised' : rate < client.rate ? 'lowered' : null
    return { ...client, name: takeName(client.kind, names, loggingIn), rate, adjusted }
  })
}

/** In milliseconds. A job that waits longer is safe at another lag. */
const DELAY_CLASSES = [100, 1_000]

const listFeatures = ({ steps, traits, program, isBatch }: Kind): readonly string[] => {
  const start = findLogin(steps) === null ? 'old' : isBatch ? 'batch' : 'service'
  const within = Object.entries(measureDelays(steps)).flatMap(([name, delay]) =>
    DELAY_CLASSES.flatMap((limit) => (delay < limit ? `${name} within ${limit}` : [])),
  )
  return [start, `program ${program}`, ...[...traits, ...within].map((feature) => `${start} ${feature}`)]
}

/** Keeps the kinds that show something new, then the largest. Each of the rest joins the most similar. */
function gather(kinds: readonly Kind[], placesMax: number): readonly { kind: Kind; others: readonly Kind[] }[] {
  const seen = new Set<string>()
  const telling = kinds.filter((kind) => {
    const before = seen.size
    for (const feature of listFeatures(kind)) seen.add(feature)
    return seen.size > before
  })
  const chosen = new Set([...new Set([...telling, ...kinds])].slice(0, placesMax))
  const groups = kinds.flatMap((kind) => (chosen.has(kind) ? [{ kind, others: [] as Kind[] }] : []))
  for (const kind of kinds.filter((other) => !chosen.has(other))) {
    const own = listFeatures(kind)
    const distances = groups.map((group) => {
      const other = listFeatures(group.kind)
      const lacking = own.filter((feature) => !other.includes(feature)).length
      // A job that a client does not cover is worse than one that it overstates.
      const distance = 3 * lacking + other.filter((feature) => !own.includes(feature)).length
      return group.kind.role === kind.role ? distance : distance + 0.5
    })
    groups[distances.indexOf(Math.min(...distances))]?.others.push(kind)
  }
  return groups.map(({ kind, others }) => {
    const delays = [kind, ...others].map(({ steps }) => measureDelays(steps))
    const firstUse = Math.min(...delays.map((delay) => delay.firstUse))
    const readBack = Math.min(...delays.map((delay) => delay.readBack))
    return { kind: { ...kind, steps: shortenDelays(kind.steps, { firstUse, readBack }) }, others }
  })
}

function takeName({ role, steps }: Kind, taken: Set<string>, loggingIn: ReadonlySet<string>): string {
  const base =
    role
      .replaceAll('.', '-')
      .replace(/^[_-]+/, '')
      .slice(0, NAME_LENGTH_MAX) || 'job'
  const wanted = loggingIn.has(role) && findLogin(steps) === null ? `${base}-old` : base
  let name = wanted
  for (let nth = 2; taken.has(name); nth += 1) name = `${wanted}-${nth}`
  taken.add(name)
  return name
}

const WORDS: Readonly<Partial<Record<Trait, string>>> = {
  'new-secret-id': 'new secret ID',
  'reads-back': 'reads back',
  children: 'child token',
  'batch-children': 'batch child',
  leases: 'lease',
  cubbyhole: 'cubbyhole',
  renews: 'renews',
  revokes: 'revokes',
}

/** Returns a text such as `approle login, 1 write, 1 read, reads back, revokes`. */
export function describeJob({ steps, traits, isBatch }: Kind): string {
  const login = findLogin(steps)
  const actions = steps.map(({ operation }) => operation.action)
  const [writes, reads] = [actions.filter((one) => isWrite(one) || one === 'delete'), actions.filter(isRead)]
  return [
    login === null ? 'old token' : `${login.engine} login${isBatch ? ' (batch)' : ''}`.trim(),
    ...(writes.length === 0 ? [] : [count(writes.length, 'write')]),
    ...(reads.length === 0 ? [] : [count(reads.length, 'read')]),
    ...Object.entries(WORDS).flatMap(([trait, words]) => (traits.some((own) => own === trait) ? [words] : [])),
  ].join(', ')
}
