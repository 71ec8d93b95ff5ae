/** Generates the flows of all clients, and connects each client that waits for a write to the client that sends it. */

import { sumBy, type DialectName, type JsonObject } from '@fourtwelve/protocol'
import { takeName, type Client } from '../jobs/clients.ts'
import { findLogin } from '../jobs/job.ts'
import type { LoggedWorkload } from '../jobs/workload.ts'
import { isUnwrap } from '../log/operation.ts'
import { countStale } from '../reads/observed.ts'
import { detectContests, detectCrowding, detectVersions } from './data.ts'
import type { FlowLine, Use } from './flow-line.ts'
import { writeFlow, type Ties } from './flow.ts'
import { Setup, type Role } from './setup.ts'
import { findSigningKeys } from './transit.ts'

export interface Flow {
  readonly client: Client
  readonly lines: readonly FlowLine[]
  /** The client whose write this flow waits for, or null if it waits for none. */
  readonly writer: Client | null
}

/**
 * A made-up client that writes to a path which the client `reader` reads. It supplies the logged writes to that path
 * that no other client of the scenario sends.
 */
export interface OtherWrites {
  readonly name: string
  readonly reader: string
  /** The number of writes per second. */
  readonly rate: number
  readonly request: JsonObject
}

export interface Flows {
  readonly setup: Setup
  readonly flows: readonly Flow[]
  readonly otherWrites: readonly OtherWrites[]
}

/**
 * The seconds by which a token's TTL must exceed the pauses of its job, so that the token stays valid even if the job
 * retries.
 */
const TTL_MARGIN = 30
/**
 * The limits for adding made-up clients that write in the background. Unless its reader had stale reads, a path needs
 * `countMin` writes in the log on average, because a single write is only setup. Writes below `rateMin` per second
 * would hardly occur in a run. At most `clientsMax` such clients are added.
 */
const OTHER_WRITES = { countMin: 1.5, rateMin: 0.005, clientsMax: 5 }

/**
 * On Vault, if the log has at least this many hand-overs of a client's write and no standby forwarded any of them, the
 * client is assumed to bypass the load balancer and send that write directly to the active node.
 */
const UNFORWARDED_WRITES_MIN = 10

export function writeFlows(
  { clients: logged, addedWriters, log, dialect }: LoggedWorkload & { readonly dialect: DialectName },
  hasRaftLag: boolean,
): Flows {
  const clients = [...logged, ...addedWriters]
  const kinds = clients.map(({ kind }) => kind)
  const setup = new Setup(kinds.flatMap(({ steps }) => steps.map(({ operation }) => operation.namespace)))
  const shared = {
    setup,
    hasRaftLag,
    isVersioned: detectVersions(kinds),
    isApart: detectCrowding(kinds),
    isContested: detectContests(kinds),
    signingKeys: findSigningKeys(kinds),
  }
  const written = new Map<Client, Flow & Pick<Ties, 'handOvers'>>()
  const names = new Set<string>()
  const write = (client: Client): Flow & Pick<Ties, 'handOvers'> => {
    const known = written.get(client)
    if (known !== undefined) return known
    const writer = clients.find(({ kind }) => kind === client.writer?.kind) ?? null
    const after = writer === null ? null : findHandOver(write(writer), client.writer?.at ?? 0)
    const ties = { after, ...tieToReaders(client, clients, names, dialect) }
    const lines = writeFlow(client, chooseRole(client, clients), ties, shared)
    const flow = { client, lines, writer, handOvers: ties.handOvers }
    written.set(client, flow)
    return flow
  }
  const flows = clients.map(write)
  const seconds = log === null ? Infinity : (log.to - log.from - log.gapTime) / 1_000 / log.peakFactor
  return { setup, flows, otherWrites: findOtherWrites(flows, Math.max(1, seconds), setup) }
}

function findHandOver({ client, lines, handOvers }: Flow & Pick<Ties, 'handOvers'>, at: number): Ties['after'] {
  const name = handOvers.get(at) ?? ''
  const place = lines.find((line) => line.at === at)?.wrote ?? null
  if (place === null) return { name, place }
  // A reader cannot use a version that the writing job itself replaces later, or a wrapping token that the writing job
  // unwraps.
  const isUsedUp =
    client.kind.steps.some(({ readsBack, need }) => readsBack === at && need === 'wrapping') ||
    (place.version !== undefined && lines.some((line) => (line.at ?? 0) > at && line.wrote?.path === place.path))
  return { name, place: isUsedUp ? { path: place.path, folder: place.folder } : place }
}

function tieToReaders(
  writer: Client,
  clients: readonly Client[],
  names: Set<string>,
  dialect: DialectName,
): Omit<Ties, 'after'> {
  const ties = {
    onActive: new Set<number>(),
    handOvers: new Map<number, string>(),
    secretIds: new Map(),
    uses: new Map<number, readonly Use[]>(),
  }
  for (const reader of clients) {
    const { kind, writer: wanted } = reader
    if (wanted?.kind !== writer.kind || kind.wait === null) continue
    const { need, read } = kind.wait.link
    const operation = kind.steps.find(({ follows }) => follows === kind.wait?.link)?.operation ?? read
    ties.uses.set(wanted.at, [...(ties.uses.get(wanted.at) ?? []), { need, operation }])
    // If a wrapped secret ID is unwrapped for a login, the request that asks for the wrapping must create the ID for
    // that login's role.
    const loggingIn = need === 'wrapping' ? findUnwrapReader(reader, clients)?.kind : kind
    const login = loggingIn?.wait?.link.need === 'secret-id' ? findLogin(loggingIn.steps) : null
    if (login !== null) ties.secretIds.set(wanted.at, { login, role: loggingIn?.role })
    // On Vault, a writer that bypasses the standbys in the log must also do so in the scenario. A Vault standby waits
    // for a write that it forwards, which would hide many stale reads.
    const gaps = kind.delays.map(({ handOver }) => handOver)
    const isDirect = gaps.every((times) => times.countHeld() === 0)
    if (dialect === 'vault' && isDirect && sumBy(gaps, ({ values }) => values.length) >= UNFORWARDED_WRITES_MIN)
      ties.onActive.add(wanted.at)
    if (!ties.handOvers.has(wanted.at)) ties.handOvers.set(wanted.at, takeName(writer.name, '-write', names))
  }
  return ties
}

/** Returns the client that logs in with the secret ID which the given client unwraps, or undefined if there is none. */
const findUnwrapReader = ({ kind }: Client, clients: readonly Client[]): Client | undefined =>
  clients.find(
    ({ writer, kind: { wait } }) =>
      writer?.kind === kind &&
      wait?.link.need === 'secret-id' &&
      kind.steps.some(({ operation }, at) => at === writer.at && isUnwrap(operation)),
  )

/**
 * Returns the role that a client logs in with, including its token type and TTL. A role whose clients have both types
 * of tokens gets service tokens, because they support every request.
 */
function chooseRole({ kind }: Client, clients: readonly Client[]): Role {
  const login = findLogin(kind.steps)
  const alike = clients.filter(
    ({ kind: { role, steps } }) =>
      role.toLowerCase() === kind.role.toLowerCase() && findLogin(steps)?.mount === login?.mount,
  )
  const times = alike.map(({ pauses, leads }) => sumBy([...pauses, leads], (list) => Math.max(...list)))
  const ttl = kind.ttl === 0 ? 0 : Math.max(kind.ttl, Math.ceil(Math.max(...times) / 1_000) + TTL_MARGIN)
  return { name: kind.role, isBatch: alike.every((client) => client.kind.isBatch), ttl, uses: chooseUses(alike) }
}

/**
 * Returns the logged limit on the uses of a role's tokens, or 0 if some have none. A flow can have more requests than
 * any logged job, so the limit is raised to cover them.
 */
function chooseUses(clients: readonly Client[]): number {
  const limits = clients.map(({ kind }) => findLogin(kind.steps)?.tokenUses ?? 0)
  return limits.includes(0) ? 0 : Math.max(...limits, ...clients.map(({ kind }) => kind.steps.length - 1))
}

/**
 * Returns made-up clients that write to the paths which other clients poll, to bring their rate of writes near that of
 * the log. A polling client waits for no write, but its share of stale reads depends on that rate.
 */
function findOtherWrites(flows: readonly Flow[], logSeconds: number, setup: Setup): readonly OtherWrites[] {
  const simulatedRates = new Map<string, number>()
  for (const { client, lines } of flows)
    for (const path of lines.flatMap(({ wrote }) =>
      wrote === undefined ? [] : [wrote.path, wrote.folder ?? []].flat(),
    ))
      simulatedRates.set(path, (simulatedRates.get(path) ?? 0) + client.rate)
  const wanted = flows.flatMap(({ client: { name, kind, observed }, lines }) =>
    lines.flatMap(({ shared, at }) => {
      const writes = kind.steps[at ?? -1]?.pathWrites ?? 0
      const counts = shared !== undefined && (writes >= OTHER_WRITES.countMin || countStale(observed) > 0)
      return counts ? [{ ...shared, reader: name, rate: writes / logSeconds }] : []
    }),
  )
  const names = new Set(flows.map(({ client }) => client.name))
  const added: OtherWrites[] = []
  for (const { path, write, reader, rate: all } of wanted.toSorted((a, b) => b.rate - a.rate)) {
    const rate = all - (simulatedRates.get(path) ?? 0)
    if (rate < Math.max(OTHER_WRITES.rateMin, all / 3) || added.length === OTHER_WRITES.clientsMax) continue
    simulatedRates.set(path, all)
    const { post = '', ...rest } = write
    const request = { post, token: setup.addOldToken(), ...rest }
    added.push({ name: takeName(reader, '-writer', names), reader, rate, request })
  }
  return added
}
