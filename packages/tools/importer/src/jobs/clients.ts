/** Chooses which groups of similar jobs become the clients of a scenario, and at what rate each client starts jobs. */

import { sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { isRead, isWrite } from '../log/operation.ts'
import { addObserved, countStale, type Observed } from '../reads/observed.ts'
import { measureArrival, type Arrival } from './arrival.ts'
import { closeGaps, type Gap } from './gaps.ts'
import { findLogin, type Trait } from './job.ts'
import type { Kind } from './kinds.ts'
import { DELAYS, drawRows, type Holding } from './pauses.ts'
import { findWriters, type Group, type Writer } from './writers.ts'

export const CLIENTS_DEFAULT = 10
export const CLIENTS_MAX = 100
/**
 * The share of the scenario's clients that is reserved for jobs that lag cannot hurt. Such jobs only add load, so a few
 * clients are enough.
 */
const HARMLESS_SHARE = 0.2
/**
 * The lowest rate of a client that lag can hurt or that another client waits for, as a share of the average rate of
 * such clients. Rarer jobs are raised to this rate, so that a short simulation runs enough of them to show their
 * failures.
 */
const RARE_SHARE = 0.2
const NAME_LENGTH_MAX = 48

export interface Client {
  readonly name: string
  readonly kind: Kind
  /** The similar groups of jobs that this client also represents, because they got no client of their own. */
  readonly others: readonly Kind[]
  /** The rate and pattern at which the jobs of `kind` and `others` started in the log. */
  readonly arrival: Arrival
  /** The number of jobs that the client starts per second in the scenario. */
  readonly rate: number
  /**
   * Whether `rate` was raised (for rare jobs) or lowered (for jobs that lag cannot hurt) from the logged rate. It is
   * null if neither happened.
   */
  readonly adjusted: 'raised' | 'lowered' | null
  /**
   * For each step, a list of pauses before that step, in milliseconds. All lists have the same length, and the values
   * at one index together make up one sample job.
   */
  readonly pauses: readonly (readonly number[])[]
  /**
   * For each sample job in `pauses`, the milliseconds for which it had been running when the write that it waits for
   * was answered.
   */
  readonly leads: readonly number[]
  /** The job and step that send the write that this client's jobs wait for, or null if they wait for none. */
  readonly writer: Writer | null
  /** The numbers of reads and stale reads in the log, summed over the jobs of `kind` and `others`. */
  readonly observed: Observed
}

interface Choice {
  /** The duration of the log in milliseconds, not counting long gaps without requests. */
  readonly logTime: number
  readonly gaps: readonly Gap[]
  /** The factor by which the average rates of all clients are multiplied, so that they model the log's peak. */
  readonly peakFactor: number
  readonly clientsMax: number
  readonly holding: Holding
}

/**
 * Whether lag can hurt these jobs: they log in, use a new token, need something that was just written, or had stale
 * reads in the log.
 */
const isExposed = ({ steps, traits, wait, observed }: Kind): boolean =>
  findLogin(steps) !== null ||
  traits.includes('uses-token') ||
  traits.includes('reads-back') ||
  wait !== null ||
  countStale(observed) > 0

export const countJobs = ({ kind, others }: Group): number => sumBy([kind, ...others], ({ starts }) => starts.length)

export function createClient(
  name: string,
  kind: Kind,
  rate: number,
  others: readonly Kind[] = [],
  holding: Holding = null,
): Client {
  const steps = kind.steps.filter(({ isLate }) => !isLate)
  const rows = drawRows(
    { ...kind, steps },
    [kind, ...others].flatMap(({ delays }) => delays),
    holding,
  )
  return {
    name,
    kind,
    others,
    arrival: { rate, isRegular: false, burst: 1, peak: 0 },
    rate,
    adjusted: null,
    pauses: kind.steps.map(({ isLate, pause }, at) => rows.map((row) => (isLate ? pause : (row[at] ?? 0)))),
    leads: rows.map((row) => row.at(-1) ?? 0),
    writer: null,
    observed: others.reduce((sum, { observed }) => addObserved(sum, observed), kind.observed),
  }
}

/**
 * Chooses the clients of the scenario and their rates. `kinds` are the groups of similar jobs, and must be sorted with
 * the largest first. `addedWriters` are made-up clients for writes that a client waits for and no logged job can
 * supply.
 */
export function chooseClients(
  kinds: readonly Kind[],
  { logTime, gaps, peakFactor, clientsMax, holding }: Choice,
): { readonly clients: readonly Client[]; readonly addedWriters: readonly Client[] } {
  const [exposed, harmless] = [kinds.filter(isExposed), kinds.filter((kind) => !isExposed(kind))]
  const reserved = Math.min(harmless.length, Math.floor(HARMLESS_SHARE * clientsMax))
  const first = gather(exposed, clientsMax - reserved)
  const chosen = [...first, ...gather(harmless, clientsMax - first.length)]
  const { groups, writers } = findWriters(chosen, kinds)
  const writing = new Set([...writers.values()].map(({ kind }) => kind))
  const measured = groups.map((group) => {
    const times = [group.kind, ...group.others].flatMap(({ starts }) => starts)
    const arrival = measureArrival(closeGaps(times, gaps), logTime)
    return { ...group, arrival, rate: arrival.rate * peakFactor }
  })
  const matters = ({ kind }: Group): boolean => isExposed(kind) || writing.has(kind)
  const sumRates = (clients: typeof measured): number => sumBy(clients, ({ rate }) => rate)
  const exposedRate = sumRates(measured.filter(matters))
  // Lower the total rate of the jobs that only add load to at most that of the other jobs. A comparison simulates only
  // a few hundred jobs, so polling Agents would otherwise crowd out the jobs that can fail.
  const thinning = exposedRate === 0 ? 1 : Math.min(1, exposedRate / sumRates(measured.filter((one) => !matters(one))))
  const rateMin = (RARE_SHARE * exposedRate) / measured.filter(matters).length
  const names = new Set<string>()
  const loggingIn = new Set(kinds.flatMap(({ role, steps }) => (findLogin(steps) === null ? [] : role)))
  const clients = measured.map((group): Client => {
    const { kind, others, arrival } = group
    const rate = matters(group) ? Math.max(group.rate, rateMin) : group.rate * thinning
    const adjusted = rate > group.rate ? 'raised' : rate < group.rate ? 'lowered' : null
    const isOld = loggingIn.has(kind.role) && findLogin(kind.steps) === null
    const suffix = kind.steps[0]?.hasWrappingToken === true ? '-unwrap' : isOld ? '-old' : ''
    const client = createClient(takeName(kind.role, suffix, names), kind, rate, others, holding)
    return { ...client, arrival, adjusted, writer: writers.get(kind) ?? null }
  })
  const addedWriters = clients.flatMap(({ name, writer, rate, arrival }) =>
    writer === null || writer.kind.starts.length > 0
      ? []
      : { ...createClient(takeName(name, '-writer', names), writer.kind, rate), arrival },
  )
  return { clients, addedWriters }
}

/**
 * The thresholds, in milliseconds, by which jobs are classified according to how soon they use a write or a new token.
 * Jobs in different classes count as different, because they start to fail at different lags.
 */
const DELAY_CLASSES = [100, 1_000]

function listFeatures({ steps, traits, program, isBatch, delays }: Kind): readonly string[] {
  const start = findLogin(steps) === null ? 'old' : isBatch ? 'batch' : 'service'
  const within = DELAYS.flatMap((delay) =>
    DELAY_CLASSES.flatMap((limit) =>
      delays.some((own) => own[delay].values.some((time) => time < limit)) ? `${delay} within ${limit}` : [],
    ),
  )
  return [start, `program ${program}`, ...[...traits, ...within].map((feature) => `${start} ${feature}`)]
}

/**
 * Picks at most `placesMax` groups of jobs to become clients, and merges each remaining group into the most similar
 * one. It first picks groups with a feature that no larger group has, then groups with stale reads, and then the
 * largest. If `placesMax` is 0, all groups are left out.
 */
function gather(kinds: readonly Kind[], placesMax: number): readonly Group[] {
  const features = new Map(kinds.map((kind) => [kind, listFeatures(kind)]))
  const seen = new Set<string>()
  const telling = kinds.filter((kind) => {
    const before = seen.size
    for (const feature of features.get(kind) ?? []) seen.add(feature)
    return seen.size > before
  })
  const stale = kinds.filter(({ observed }) => countStale(observed) > 0)
  const chosen = new Set([...new Set([...telling, ...stale, ...kinds])].slice(0, placesMax))
  const groups = kinds.flatMap((kind) => (chosen.has(kind) ? [{ kind, others: [] as Kind[] }] : []))
  for (const kind of kinds.filter((other) => !chosen.has(other))) {
    const own = features.get(kind) ?? []
    const distances = groups.map((group) => {
      const other = features.get(group.kind) ?? []
      const lacking = own.filter((feature) => !other.includes(feature)).length
      // A feature that the client lacks counts three times as much as an extra one, because hiding a risk is worse than
      // overstating it.
      const distance = 3 * lacking + other.filter((feature) => !own.includes(feature)).length
      return group.kind.role === kind.role ? distance : distance + 0.5
    })
    groups[distances.indexOf(Math.min(...distances))]?.others.push(kind)
  }
  return groups
}

export function takeName(role: string, suffix: string, taken: Set<string>): string {
  const base =
    role
      .replaceAll('.', '-')
      .replace(/^[_-]+/, '')
      .slice(0, NAME_LENGTH_MAX) || 'job'
  let name = `${base}${suffix}`
  for (let nth = 2; taken.has(name); nth += 1) name = `${base}${suffix}-${nth}`
  taken.add(name)
  return name
}

const WORDS: Readonly<Partial<Record<Trait, string>>> = {
  'new-secret-id': 'new secret ID',
  'reads-back': 'reads back',
  'hand-over': 'hand-over',
  patches: 'PATCH',
  'check-and-set': 'check-and-set',
  wraps: 'wraps',
  unwraps: 'unwraps',
  'new-token-lookup': 'looks up a new token',
  'new-policy': 'new policy',
  'new-mount': 'new mount',
  children: 'child token',
  'batch-children': 'batch child',
  leases: 'lease',
  cubbyhole: 'cubbyhole',
  renews: 'renews',
  revokes: 'revokes',
}

/** Returns a short description of what these jobs do, such as `approle login, 1 write, 1 read, reads back, revokes`. */
export function describeJob({ steps, traits, isBatch }: Kind): string {
  const login = findLogin(steps)
  const actions = steps.flatMap(({ operation, expected }) => (expected === null ? operation.action : []))
  const errors = steps.length - actions.length
  const token = steps[0]?.hasWrappingToken === true ? 'wrapping token' : 'old token'
  const [writes, reads] = [actions.filter((one) => isWrite(one) || one === 'delete'), actions.filter(isRead)]
  return [
    login === null ? token : `${login.engine} login${isBatch ? ' (batch)' : ''}`.trim(),
    ...(writes.length === 0 ? [] : [count(writes.length, 'write')]),
    ...(reads.length === 0 ? [] : [count(reads.length, 'read')]),
    ...(errors === 0 ? [] : [count(errors, 'expected error')]),
    ...Object.entries(WORDS).flatMap(([trait, words]) => (traits.some((own) => own === trait) ? [words] : [])),
  ].join(', ')
}
