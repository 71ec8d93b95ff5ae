/**
 * Runs the client once, and passes its requests through a trial.
 * Invariant: one request is handled at a time, so that no result depends on which of two nodes answers first.
 */

import type { HttpResponse, ProxyOptions } from '@fourtwelve/http'
import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { AlwaysWatch, hasPolled } from './always-command.ts'
import { startClient, type ClientProcess, type Words } from './client-process.ts'
import type { Difference } from './effects/difference.ts'
import { Recorder, type Recording } from './effects/recording.ts'
import { ExchangeLog, isRenewal, type Position } from './gateway/exchanges.ts'
import { createLocator } from './gateway/positions.ts'
import { removeRedirectMark, writeRedirect } from './gateway/redirects.ts'
import type { Stage } from './gateway/stage.ts'
import type { Ending, Outcome, Send, TrialPlan } from './trials/trial.ts'
import { describeBadEnd } from './trials/verdicts.ts'
import { UntilWatch, type Until, type UntilCompanion } from './until-command.ts'

export interface RunSetup {
  readonly stage: Stage
  /** The address of the gateway. */
  readonly address: string
  readonly words: Words
  readonly env: NodeJS.ProcessEnv
  readonly until: Until | null
  readonly always: Until | null
  /** Compares the effects of a successful run with those of the baselines. Null if they do not matter. */
  readonly compare: ((recording: Recording) => Promise<readonly Difference[]>) | null
  readonly isStrict: boolean
  readonly timeoutMs: number
  /** How the run without faults has ended. Null in that run. */
  readonly baseline: Ending | null
  readonly positions: readonly Position[]
  readonly targets: readonly Position[]
  /** Sets the function that gets the requests to VAULT_ADDR. */
  readonly receive: (handle: ProxyOptions['handle']) => void
  /** Ends the client at once. */
  readonly interrupted: Promise<unknown>
}

export interface Run {
  readonly outcomes: readonly Outcome[]
  /** Why the fault could not be injected. A client can cause it, for example by sealing the cluster. */
  readonly breakdown: string | null
  readonly ending: Ending
  readonly recording: Recording
  readonly output: string
  readonly durationMs: number
}

/** HAProxy and nginx answer in HTML if a node is down, or if no node is healthy. */
const writeErrorPage = (status: number, title: string): HttpResponse => ({
  status,
  headers: ['Content-Type', 'text/html'],
  body: `<html><body><h1>${status} ${title}</h1></body></html>\n`,
})
const ERROR_PAGES = {
  'bad-gateway': writeErrorPage(502, 'Bad Gateway'),
  unavailable: writeErrorPage(503, 'Service Unavailable'),
}

/** Requests of a client in one run. */
const REQUESTS_MAX = 100_000
/** How long the first of several equal requests waits for the others, so that they are not taken for its retries. */
const GATHER_MS = 250
/** With `--strict`, a baseline waits so long for a daemon's first renewal. */
const RENEWAL_MS_MAX = 5_000

/** Throws UserError if the client or the command of `--until` cannot be started. */
export async function runTrial(start: TrialPlan['start'], setup: RunSetup): Promise<Run> {
  const { stage, positions, timeoutMs } = setup
  const targets = new Set(setup.targets)
  const timers: NodeJS.Timeout[] = []
  let isOver = false
  /** The client is about to be ended, so it could not repeat a request that fails now. */
  let isClosing = false
  let end: (overrun: string | null) => void = () => undefined
  const ended = new Promise<string | null>((resolve) => (end = resolve)).finally(() => (isOver = true))
  void setup.interrupted.then(() => end(null))
  const run = await start({ targets, endAfter: (ms) => void timers.push(setTimeout(end, ms, null)) })
  const always = setup.always === null ? null : new AlwaysWatch(setup.always, ended)
  const awaited = new Set(targets)
  const companion: UntilCompanion = {
    interleave: (check) => always?.interleave(check) ?? check(),
    isRequestDue(waitedMs) {
      if (setup.baseline !== null) return (always !== null || setup.isStrict) && awaited.size > 0
      const mayRenew = log.all.some(({ createsToken }) => createsToken) && !log.all.some(isRenewal)
      return (always !== null && !hasPolled(log.all)) || (setup.isStrict && mayRenew && waitedMs < RENEWAL_MS_MAX)
    },
  }
  const until = setup.until === null ? null : new UntilWatch(setup.until, ended, companion)
  const recorder = new Recorder()
  const limit = formatDuration(milliseconds(timeoutMs))
  const overdue =
    until === null ? `It was still running after ${limit}, and was ended.` : `--until had not succeeded after ${limit}.`
  const timeout = setTimeout(end, timeoutMs, overdue)
  timers.push(timeout)

  const log = new ExchangeLog(stage.dialect, createLocator(positions))
  const repeated = new Set(positions.flatMap(({ occurrence, usual }) => (occurrence > 1 ? [usual.key] : [])))
  let began = performance.now()
  const now = (): number => performance.now() - began
  let queue: Promise<unknown> = Promise.resolve()
  const errors: unknown[] = []
  let active = stage.first
  let client: ClientProcess | undefined
  setup.receive((received, forward, peer) => {
    const request = removeRedirectMark(received)
    const at = now()
    return new Promise<HttpResponse | null>((respond) => {
      const handle = async (): Promise<void> => {
        if (isClosing) await ended
        if (isOver) return
        if (log.all.length >= REQUESTS_MAX) return end(`It sent ${REQUESTS_MAX.toLocaleString('en-US')} requests.`)
        await until?.checkBeforeAnswer()
        if (until?.state === 'stale') return end(null)
        const described = { ...log.describe(request, at), hasCertificate: Boolean(peer.certificate) }
        const isTarget = described.attempt === 1 && described.position !== null && targets.has(described.position)
        if (described.position !== null) awaited.delete(described.position)
        // A secret that was blanked after an error is still blank when the next request arrives.
        if (log.all.length > 0) await always?.check()
        // The sender is waiting for its response, so it is among these processes.
        const isListed = isTarget || log.all.length === 0
        const arrival = isListed ? { ...described, processes: client?.listProcesses() ?? [] } : described
        // The waits for each fault must not add up to a timeout.
        if (isTarget) {
          timeout.refresh()
          until?.extend()
        }
        if (repeated.delete(arrival.key)) await sleep(GATHER_MS)
        const send: Send = async ({ node, fault, rewrite, isWrong } = {}) => {
          // Like a load balancer, it stays with the former active node until there is a new one.
          if (node === undefined) active = (await stage.findActive()) ?? active
          const response =
            fault === 'redirect'
              ? writeRedirect(setup.address, request, arrival.attempt)
              : fault === 'bad-gateway' || fault === 'unavailable'
                ? ERROR_PAGES[fault]
                : await forward(stage.backendOf(node ?? active), rewrite?.(request.body), request.target)
          const abandonedAt = peer.closedAt === null ? null : Math.max(at, peer.closedAt - began)
          const answer = { node: node ?? active, at: abandonedAt ?? now(), isAbandoned: abandonedAt !== null, isWrong }
          const exchange = log.add(arrival, response, { ...answer, isLost: fault === 'lose' })
          recorder.add(exchange, request, response)
          respond(fault === 'lose' ? null : response)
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
    client = startClient(setup.words, setup.env)
    watched = until?.follow(client, log) ?? null
    void always
      ?.follow(() => log.all.length > 0)
      .catch((error: unknown) => {
        errors.push(error)
        end(null)
      })
    // Awaiting both reports a daemon that cannot be started.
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
  const recording = recorder.finish(client?.readPrinted() ?? '')
  const isComparable = breakdown === null && log.all.length > 0 && describeBadEnd(seen) === null
  const ending =
    isComparable && setup.compare !== null ? { ...seen, differences: await setup.compare(recording) } : seen
  // Only the baselines are compared again, so the other runs give up their bodies.
  const kept = setup.baseline === null ? recording : { ...recording, transfers: [], printed: '' }
  return { outcomes: run.judge(ending), breakdown, ending, recording: kept, output, durationMs }
}
