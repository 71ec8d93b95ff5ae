/**
 * Runs the client once, and lets a trial decide how each of its requests is handled.
 *
 * Invariant: requests are handled one at a time, so that no result depends on which of two nodes responds first.
 */

import { removeRedirectMark, writeRedirect, type HttpResponse, type ProxyOptions } from '@fourtwelve/http'
import { formatDuration, milliseconds, type NodeId } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { AlwaysWatch, hasPolled } from './always-command.ts'
import type { ClientProcess } from './client-process.ts'
import type { Difference } from './effects/difference.ts'
import { Recorder, type Recording } from './effects/recording.ts'
import { chooseNode } from './gateway/choose-node.ts'
import { ExchangeLog, isFailure, isRenewal, type Position } from './gateway/exchanges.ts'
import { PathRedirects } from './gateway/path-redirects.ts'
import { createLocator } from './gateway/positions.ts'
import { decideWithoutToken } from './gateway/provided-token.ts'
import type { Stage } from './gateway/stage.ts'
import { removeWaitWarning } from './gateway/write-wait.ts'
import { isHammering, judgeHammering } from './trials/hammering.ts'
import type { Ending, RequestVerdict, Send, TrialPlan } from './trials/trial.ts'
import { UntilWatch, type StartCheck, type UntilCompanion } from './until-command.ts'

/** Handles a request to the gateway. `addressee` is the node whose address the client used, or null for VAULT_ADDR. */
export type Handle = (
  ...request: [...Parameters<ProxyOptions['handle']>, addressee: NodeId | null]
) => Promise<HttpResponse | null>

export interface RunSetup {
  readonly stage: Stage
  /** The URL of the gateway, which the client gets as VAULT_ADDR. */
  readonly address: string
  readonly nodeAddresses: Readonly<Record<NodeId, string>>
  /** Returns whether a token is one that `grade` or the setup has given to the client. */
  readonly isProvided: (token: string) => boolean
  readonly startClient: () => ClientProcess
  readonly until: StartCheck | null
  readonly always: StartCheck | null
  /** Compares the effects of the run with those of the runs without faults. It is null for such a run itself. */
  readonly compare: ((recording: Recording, ending: Ending) => Promise<readonly Difference[]>) | null
  readonly timeoutMs: number
  /** How the baseline (the run without faults) ended, or null if this run is a baseline itself. */
  readonly baseline: Ending | null
  readonly positions: readonly Position[]
  readonly targets: readonly Position[]
  /** Installs the handler for the requests that arrive at the gateway. */
  readonly receive: (handle: Handle) => void
  /** Resolves when the user interrupts grading. The client is then stopped at once. */
  readonly interrupted: Promise<unknown>
}

export interface Run {
  readonly outcomes: readonly RequestVerdict[]
  /**
   * The reason why the fault could not be injected, or null if there was no problem. The client can cause this, for
   * example by sealing the cluster.
   */
  readonly breakdown: string | null
  /** Names a request whose redirect to a normalized path the client did not follow before it exited. */
  readonly unfollowed: string | null
  readonly ending: Ending
  readonly recording: Recording
  readonly output: string
  readonly errorLine: string | null
  readonly durationMs: number
}

/** Creates an HTML error page like those that HAProxy and nginx return when a node is down or no node is healthy. */
const writeErrorPage = (status: number, title: string): HttpResponse => ({
  status,
  headers: ['Content-Type', 'text/html'],
  body: `<html><body><h1>${status} ${title}</h1></body></html>\n`,
})
const ERROR_PAGES = {
  'bad-gateway': writeErrorPage(502, 'Bad Gateway'),
  unavailable: writeErrorPage(503, 'Service Unavailable'),
}

/** The maximum number of requests in one run. The grader stops a client that sends more. */
const REQUESTS_MAX = 100_000
/**
 * How long the gateway delays the first request to a path that the client requests several times. This lets parallel
 * requests arrive before the first one fails, so that they are not mistaken for its retries. The gateway also notices
 * in that time if the client has abandoned the request.
 */
const GATHER_MS = 250
/** How long a run without faults waits for a daemon's first renewal after `--until` has succeeded. */
const RENEWAL_MS_MAX = 5_000

/**
 * Runs the client once under the trial that `start` sets up, and returns what happened. Throws UserError if the client
 * or the command of `--until` or `--always` cannot be started.
 */
export async function runTrial(start: TrialPlan['start'], setup: RunSetup): Promise<Run> {
  const { stage, positions, timeoutMs } = setup
  const targets = new Set(setup.targets)
  const timers: NodeJS.Timeout[] = []
  let isOver = false
  /**
   * Whether the client is about to be stopped. New requests are then left unanswered, because the client would have no
   * time to retry them after a fault.
   */
  let isClosing = false
  let end: (overrun: string | null) => void = () => undefined
  const ended = new Promise<string | null>((resolve) => (end = resolve)).finally(() => (isOver = true))
  void setup.interrupted.then(() => end(null))
  const endAfter = (ms: number): void => void timers.push(setTimeout(end, ms, null))
  const run = await start({ targets, endAfter })
  const always = setup.always === null ? null : new AlwaysWatch(setup.always, ended)
  const awaited = new Set(targets)
  const companion: UntilCompanion = {
    interleave: (check) => always?.interleave(check) ?? check(),
    isRequestDue(waitedMs) {
      if (setup.baseline !== null) return awaited.size > 0
      const mayRenew = log.all.some(({ createsToken }) => createsToken) && !log.all.some(isRenewal)
      return (always !== null && !hasPolled(log.all)) || (mayRenew && waitedMs < RENEWAL_MS_MAX)
    },
  }
  const until = setup.until === null ? null : new UntilWatch(setup.until, ended, companion)
  const recorder = new Recorder()
  const redirects = new PathRedirects()
  const limit = formatDuration(milliseconds(timeoutMs))
  const overdue =
    until === null ? `It was still running after ${limit}, and was ended.` : `--until had not succeeded after ${limit}.`
  const timeout = setTimeout(end, timeoutMs, overdue)
  timers.push(timeout)

  const log = new ExchangeLog(stage.dialect, createLocator(positions), setup.isProvided)
  const repeated = new Set([
    ...positions.flatMap(({ occurrence, usual }) => (occurrence > 1 ? [usual.key] : [])),
    ...(setup.baseline?.exchanges ?? []).flatMap(({ isAbandoned, key }) => (isAbandoned ? [key] : [])),
  ])
  let began = performance.now()
  const now = (): number => performance.now() - began
  let queue: Promise<unknown> = Promise.resolve()
  const errors: unknown[] = []
  let active = stage.first
  // During an election, keep sending to the former active node, as a load balancer does.
  const findActive = async (): Promise<NodeId> => (active = (await stage.findActive()) ?? active)
  let client: ClientProcess | undefined
  const readQueuedMs = (): number => client?.readQueuedMs() ?? 0
  setup.receive((received, forward, peer, addressee) => {
    const address = (addressee && setup.nodeAddresses[addressee]) ?? setup.address
    const request = removeRedirectMark(received)
    const [at, totalQueuedMs] = [now(), readQueuedMs()]
    return new Promise<HttpResponse | null>((respond) => {
      const handle = async (): Promise<void> => {
        if (isClosing) await ended
        if (isOver) return
        if (log.all.length >= REQUESTS_MAX) return end(`It sent ${REQUESTS_MAX.toLocaleString('en-US')} requests.`)
        const relayed = await redirects.relay(request, async () => forward(stage.backendOf(await findActive())))
        if (relayed !== undefined) return respond(relayed)
        await until?.checkBeforeAnswer()
        if (until?.state === 'stale') return end(null)
        const described = {
          ...log.describe(request, at, totalQueuedMs, { address, addressee }),
          hasCertificate: Boolean(peer.certificate),
        }
        const isTarget = described.attempt === 1 && described.position !== null && targets.has(described.position)
        // Check `--always` before responding: if the client blanked its secret after an error, the secret is still
        // blank now.
        if (log.all.length > 0) await always?.check()
        // List the client's processes now, while the one that sent the request is sure to be running.
        const isListed = isTarget || log.all.length === 0
        const processes = isListed ? (client?.listProcesses() ?? []) : described.processes
        if (isTarget) client?.watchDelays()
        const listed = { ...described, processes, sender: client?.readSender(now) }
        // Restart the timeouts at each new fault, so that the client's waits for many faults do not add up to a
        // timeout.
        if (isTarget) {
          timeout.refresh()
          until?.extend()
        }
        if (repeated.delete(listed.key)) await sleep(GATHER_MS)
        const isWithdrawn = peer.closedAt !== null && listed.previous === null
        const arrival = isWithdrawn ? log.withdraw(listed) : listed
        if (arrival.position !== null) awaited.delete(arrival.position)
        const send: Send = async ({ node: chosen, lacksProvidedToken = false, fault, rewrite, isWrong } = {}) => {
          const node = await chooseNode(stage, arrival, chosen, findActive)
          const lacksToken = lacksProvidedToken && arrival.hasProvidedToken && node === chosen
          const decision = lacksToken ? decideWithoutToken(stage, request, arrival) : null
          const [forwarded, rejection] = typeof decision === 'string' ? [decision, null] : [undefined, decision]
          const backend = stage.backendOf(forwarded === undefined ? node : await findActive())
          const answered =
            fault === 'redirect'
              ? writeRedirect(setup.address, request, arrival.attempt)
              : fault === 'bad-gateway' || fault === 'unavailable'
                ? ERROR_PAGES[fault]
                : (rejection ?? removeWaitWarning(await forward(backend, rewrite?.(request.body), request.target)))
          // Only a load balancer returns a 502. At a node's own address, the connection breaks instead.
          const response = addressee !== null && answered?.status === 502 ? null : answered
          const abandonedAt = peer.closedAt === null ? null : Math.max(at, peer.closedAt - began)
          const answer = { node, at: abandonedAt ?? now(), isAbandoned: abandonedAt !== null, isWrong }
          const exchange = log.add(arrival, response, {
            ...answer,
            totalQueuedMs: readQueuedMs(),
            forwarded,
            isLost: fault === 'lose',
            hasAvoidedStandby: chosen !== undefined && chosen !== node && response !== null,
          })
          if (targets.size > 0 && isHammering(exchange)) endAfter(0)
          recorder.add(exchange, request, response)
          respond(fault === 'lose' ? null : response)
          client?.followSender(exchange.sender, isFailure(exchange))
          return exchange
        }
        await run.handle(arrival, send)
      }
      queue = queue
        .then(handle)
        .catch((error: unknown) => {
          errors.push(error)
          end(null)
        })
        .finally(() => respond(null))
    })
  })

  let output = ''
  let watched: Promise<number | null> | null = null
  let outcome: number | string | null
  try {
    await until?.checkBeforeStart()
    began = performance.now()
    client = setup.startClient()
    watched = until?.follow(client, log) ?? null
    void always
      ?.follow(() => log.all.length > 0)
      .catch((error: unknown) => {
        errors.push(error)
        end(null)
      })
    // With `--until`, also await `client.exited`, because it rejects if the daemon cannot be started.
    const exited = watched === null ? client.exited : Promise.race([watched, client.exited.then(() => watched)])
    outcome = await Promise.race([exited, ended])
    isClosing = true
    await always?.check()
  } finally {
    end(null)
    await ended
    output = (await client?.stop()) ?? ''
    await Promise.allSettled([queue, watched])
    for (const timer of timers) clearTimeout(timer)
  }
  const [error] = errors
  if (error instanceof UserError) throw error
  const code = typeof outcome === 'number' ? outcome : null
  const durationMs = now()
  const seen: Ending = {
    durationMs,
    code,
    hasDied: until?.state === 'met' && setup.baseline !== null && ![null, 0, setup.baseline.code].includes(code),
    overrun: typeof outcome === 'string' && until?.state !== 'met' ? outcome : null,
    until: until?.state ?? null,
    always: always?.conclude(setup.baseline?.always ?? null) ?? null,
    exchanges: log.all,
    differences: [],
  }
  const why = error instanceof Error ? error.message : String(error)
  const breakdown = errors.length === 0 ? null : `The fault could not be injected: ${why}.`
  const recording = recorder.finish(client?.readPrinted() ?? [])
  const isComparable = breakdown === null && log.all.length > 0
  const ending =
    isComparable && setup.compare !== null ? { ...seen, differences: await setup.compare(recording, seen) } : seen
  // Drop the recorded bodies and output to save memory, unless this is a baseline, which later runs are compared with.
  const kept = setup.baseline === null ? recording : { ...recording, transfers: [], printed: [] }
  const errorLine = client?.readErrorLine() ?? null
  const unfollowed = code === null ? null : redirects.findUnfollowed()
  const outcomes = judgeHammering(run.judge(ending), log.all)
  return { outcomes, breakdown, unfollowed, ending, recording: kept, output, errorLine, durationMs }
}
