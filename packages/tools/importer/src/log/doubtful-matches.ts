/**
 * Finds the matches of attempts.ts whose twin may really be the client's retry. A delay alone is no reason for doubt,
 * because an active node can be slow. A retry with the same port uses the same connection, so it reaches the same
 * standby and leaves a second record there. A late twin is doubtful only if this does not rule out a retry.
 */

import { countLeading } from '@fourtwelve/protocol'
import type { LoggedRequest, RequestDetails } from './logged-request.ts'
import { OUTCOME } from './outcome.ts'

/** If the active node logs a request within this many milliseconds of a standby, it was forwarded, not retried. */
const PROMPT_TIME_MAX = 50
/**
 * Ports do not identify a connection to one node if more than `shareMax` of the connections with a late twin also reach
 * another standby within `time` milliseconds. A proxy that balances each request and passes on the client's port causes
 * that. A smaller share occurs by chance, because a busy host uses one port for several destinations.
 */
const ROAMING = { shareMax: 0.1, time: 10_000 }

interface Log {
  at(row: number): LoggedRequest
  detailsAt(row: number): RequestDetails
}

/** Pairs the row of a standby's error with the row of the success that was matched with it. */
type Match = readonly [attempt: number, twin: number]

const measureDelay = (log: Log, [attempt, twin]: Match): number => log.at(twin).began - log.at(attempt).ended

/** Returns the standbys' rows of the doubtful matches. `rows` are all rows of the log, in any order. */
export function findDoubtful(log: Log, twins: ReadonlyMap<number, number>, rows: Uint32Array): ReadonlySet<number> {
  const late: Match[] = []
  const promptErrors = new Set<string>()
  for (const match of twins) {
    const [attempt, twin] = match
    if (log.detailsAt(attempt).outcome < OUTCOME.failedOrForwarded) continue
    if (log.detailsAt(twin).outcome !== OUTCOME.succeeded) continue
    if (measureDelay(log, match) > PROMPT_TIME_MAX) late.push(match)
    else promptErrors.add(nameError(log, match))
  }
  if (late.length === 0) return new Set()
  // A client can ask a standby to forward its retry without trying it, and that retry leaves no record on the standby.
  // So the error must also be one that standbys log when they forward, and a slow node must explain the delay.
  const isForwardingError = (match: Match): boolean =>
    log.detailsAt(match[0]).outcome === OUTCOME.failedOrForwarded || promptErrors.has(nameError(log, match))
  const isRoaming = hasRoamingConnections(log, late, rows)
  const isOvertaken = createOvertakingTest(log, twins)
  const isForwarded = (match: Match): boolean =>
    !isRoaming && isForwardingError(match) && wouldShowRetry(log, match) && !isOvertaken(match)
  return new Set(late.filter((match) => !isForwarded(match)).map(([attempt]) => attempt))
}

function nameError(log: Log, [attempt, twin]: Match): string {
  const { engine, action } = log.at(twin).operation
  return `${engine} ${action} ${log.detailsAt(attempt).outcome}`
}

/**
 * Whether a retry would have left another record than the twin. Without a port, the twin may be a retry on a new
 * connection. In a file that mixes the nodes, the twin may be the standby's own answer to a retry, unless it creates a
 * service token, which only the active node can do.
 */
function wouldShowRetry(log: Log, [attempt, twin]: Match): boolean {
  const { port, node } = log.detailsAt(attempt)
  return port !== 0 && (log.detailsAt(twin).node !== node || log.at(twin).operation.action === 'child')
}

/**
 * Returns a function that says whether the standby promptly forwarded a later request, and the active node answered it
 * in the first half of the twin's delay. No slow node or network explains that delay then. The second half proves
 * nothing, because an active node works off a backlog in any order.
 */
function createOvertakingTest(log: Log, twins: ReadonlyMap<number, number>): (match: Match) => boolean {
  const timeOf = (attempt: number): number => log.at(attempt).began
  const promptByStandby = new Map<number, number[]>()
  for (const match of twins) {
    if (measureDelay(log, match) > PROMPT_TIME_MAX) continue
    const { node } = log.detailsAt(match[0])
    const prompt = promptByStandby.get(node) ?? []
    promptByStandby.set(node, prompt)
    prompt.push(match[0])
  }
  for (const prompt of promptByStandby.values()) prompt.sort((a, b) => timeOf(a) - timeOf(b))
  return (match) => {
    const prompt = promptByStandby.get(log.detailsAt(match[0]).node) ?? []
    const { ended } = log.at(match[0])
    const nextTwin = twins.get(prompt[countLeading(prompt, (each) => timeOf(each) <= ended)] ?? -1)
    const [answered, delay] = [nextTwin === undefined ? Infinity : log.at(nextTwin).ended, measureDelay(log, match)]
    return answered - ended < Math.min(delay / 2, delay - PROMPT_TIME_MAX)
  }
}

const nameConnection = ({ address, port }: RequestDetails): string => `${address} ${port}`

function hasRoamingConnections(log: Log, late: readonly Match[], rows: Uint32Array): boolean {
  const connections = new Map(late.map((match) => [nameConnection(log.detailsAt(match[0])), match]))
  const roaming = new Set<string>()
  for (const row of rows) {
    const details = log.detailsAt(row)
    const match = details.port === 0 ? undefined : connections.get(nameConnection(details))
    // Only a record on a third node counts. The twin's node can log a request that the standby forwarded without
    // logging it, as with an unknown token.
    if (match === undefined || match.some((own) => log.detailsAt(own).node === details.node)) continue
    if (Math.abs(log.at(row).began - log.at(match[0]).began) <= ROAMING.time) roaming.add(nameConnection(details))
  }
  return roaming.size > ROAMING.shareMax * connections.size
}
