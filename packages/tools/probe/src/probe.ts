/** A probe from its first request to its result. */

import {
  CAUTIOUS_RATE,
  createEndpoint,
  describeQuotaStop,
  discoverCluster,
  guardQuotas,
  LOOKS,
  readConnectionSettings,
  readCredentials,
  readStatus,
  type Cluster,
  type Environment,
  type QuotaGuard,
  type Server,
  type Target,
} from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import { setMaxListeners } from 'node:events'
import { guessCanary, readCanaryPath, type CanaryPaths } from './measure/canary-path.ts'
import { describeNeeds, prepareCanary, type Canary } from './measure/canary.ts'
import { noteCutOff, pause, pollStatus } from './measure/poll-status.ts'
import { createWatch, hasReader, type Watch } from './measure/watch.ts'
import { listWritable, writeAndRead } from './measure/write-and-read.ts'
import { collectResult } from './result/collect-result.ts'
import type { ProbePlan } from './result/plan-text.ts'
import type { ProbeResult } from './result/probe-result.ts'

export const DEFAULT_RATE: number = CAUTIOUS_RATE
export const RATE_MIN = 2
export const RATE_MAX = 200
export const DURATION_DAYS_MAX = 7

const TICK_MS = 100
/** After this time, a probe that can measure nothing ends. */
const FIRST_LOOK_MS = 2_000
/**
 * At the end, standbys get up to this long for the last writes. It exceeds `STUCK_MS_MIN`, so that a stuck one is
 * found.
 */
const LAST_WRITES_MS_MAX = 6_000

export interface ProbeOptions {
  /** The addresses to probe. If the list is empty, the address comes from `env`. */
  readonly addresses: readonly string[]
  readonly env: Environment
  readonly durationMs: number
  /** The most requests per second to each address. */
  readonly rate: number
  /** The KV path below which the probe writes a key, or null to read only status endpoints. */
  readonly write: string | null
  /** Ends the probe early. The probe still tries to remove its key. */
  readonly signal: AbortSignal
  /** Called when all checks have passed, and before anything is written. */
  readonly onPlan: (plan: ProbePlan) => void
  readonly onProgress: (progress: Progress) => void
}

/** The probe has failed, and its key may still exist. */
export class KeyRemainsError extends Error {}

export interface Progress {
  readonly elapsedMs: number
  readonly writes: number
  /** The median lag of the slowest standby, or null before the first sample. */
  readonly medianMs: number | null
  readonly isRemovingKey: boolean
}

/** Returns null if the signal came before the measurement began. Throws UserError. */
export async function probeCluster(options: ProbeOptions): Promise<ProbeResult | null> {
  const { env, durationMs, rate, signal } = options
  const path = options.write === null ? null : readCanaryPath(options.write)
  const { addresses, tls } = readConnectionSettings(options.addresses, env)
  const quota = guardQuotas(addresses.map((address) => createEndpoint(address, tls, rate)))
  const { endpoints } = quota
  const refuseAfterQuota = (): void => {
    const stop = quota.readStop()
    if (stop !== null)
      throw new UserError(`the probe did not begin, because ${describeQuotaStop(stop)}. Try it later, and check --rate`)
  }
  setMaxListeners(0, signal)
  let isMeasuring = false
  try {
    const cluster = await discoverCluster(endpoints, signal)
    const canary = path === null ? null : await checkCanary(path, cluster, options)
    if (signal.aborted) return null
    refuseAfterQuota()
    const { server } = cluster
    const paths: CanaryPaths | null = canary?.paths ?? null
    options.onPlan({ server, addresses, durationMs, rate, paths, skipsVerification: tls.skipsVerification })
    isMeasuring = true
    return await measure(cluster, quota, canary, options)
  } catch (error) {
    if (signal.aborted && !isMeasuring) return null
    if (!isMeasuring) refuseAfterQuota()
    throw error
  } finally {
    for (const endpoint of endpoints) endpoint.close()
  }
}

async function checkCanary(path: string, { server, targets }: Cluster, options: ProbeOptions): Promise<Canary> {
  const { env, durationMs, signal } = options
  const credentials = readCredentials(env, server.product)
  if (credentials === null)
    throw new UserError(`--write needs a token: set VAULT_TOKEN, or log in. ${describeNeeds(guessCanary(path))}`)
  const nodes = await listNodes(targets, server, signal)
  return prepareCanary({ path, credentials, server, targets: nodes, durationMs, signal })
}

/** The addresses that answer like an unsealed node, with the active one first. */
async function listNodes(targets: readonly Target[], server: Server, signal: AbortSignal): Promise<readonly Target[]> {
  const answers = await Promise.all(
    targets.map(async (target) => ({ target, status: await readStatus(target, server, signal) })),
  )
  const nodes = answers.flatMap(({ target, status }) => ('error' in status ? [] : [{ target, ...status }]))
  if (nodes.length > 0)
    return nodes.toSorted((a, b) => Number(b.isActive) - Number(a.isActive)).map(({ target }) => target)
  const lines = answers.flatMap(({ target, status }) =>
    'error' in status ? `${target.endpoint.address}: ${status.error}` : [],
  )
  throw new UserError(['no node can take a write', ...lines].join('\n  '))
}

async function measure(
  cluster: Cluster,
  quota: QuotaGuard,
  canary: Canary | null,
  options: ProbeOptions,
): Promise<ProbeResult> {
  const { durationMs, rate, signal, onProgress } = options
  const startedAt = new Date()
  const watch = createWatch(cluster, quota, canary === null ? 'index' : 'write', rate, performance.now())
  const measureElapsed = (): number => performance.now() - watch.startedAt
  const report = (isRemovingKey: boolean): void => {
    const medians = watch.nodes.flatMap(({ record: { all } }) => (all.count() === 0 ? [] : [all.quantile(0.5)]))
    const medianMs = medians.length === 0 ? null : Math.max(...medians)
    onProgress({ elapsedMs: measureElapsed(), writes: watch.writes, medianMs, isRemovingKey })
  }
  const errors: unknown[] = []
  const start = (loops: readonly Promise<void>[]): Promise<unknown> =>
    Promise.all(loops.map((loop) => loop.catch((error: unknown) => errors.push(error))))
  const runWhile = async (isNeeded: () => boolean): Promise<void> => {
    const isOver = (): boolean => signal.aborted || errors.length > 0 || quota.readStop() !== null
    for (; !isOver() && isNeeded(); await pause(TICK_MS, signal)) report(false)
  }

  // The roles are polled until the key is gone, because a failover may come during its removal.
  const [polling, writing] = [new AbortController(), new AbortController()]
  setMaxListeners(0, polling.signal, writing.signal)
  const polls = start(watch.nodes.map((node) => pollStatus(watch, node, polling.signal)))
  const writes = start(canary === null ? [] : writeAndRead(watch, canary, writing.signal))
  let measuredMs = 0
  try {
    await runWhile(() => measureElapsed() < durationMs && !(measureElapsed() > FIRST_LOOK_MS && isFutile(watch)))
    // A short probe of a distant cluster still waits for the first answer of each address.
    await runWhile(() => watch.nodes.some((node) => node.activeAnswers + node.standbyAnswers + node.failures === 0))
    measuredMs = measureElapsed()
    watch.isTakingWrites = false
    const isWaiting = (): boolean => watch.nodes.some((node) => node.hasPosition && node.tracker.isWaiting())
    await runWhile(() => measureElapsed() < measuredMs + LAST_WRITES_MS_MAX && isWaiting())
    await Promise.all(watch.nodes.map((node) => noteCutOff(watch, node, signal)))
    report(canary !== null)
  } catch (error) {
    errors.push(error)
  }
  writing.abort()
  await writes
  const removalError = (await canary?.remove(() => listWritable(watch))) ?? null
  polling.abort()
  await polls
  const [error] = errors
  if (errors.length > 0 && canary !== null && removalError !== null) {
    const cause = error instanceof Error ? error.message : String(error)
    throw new KeyRemainsError(`${cause}\nThe removal of the key is not confirmed: ${removalError}`, { cause: error })
  }
  if (errors.length > 0) throw error
  const key = canary === null ? null : { ...canary.paths, removalError }
  return collectResult(watch, { startedAt, durationMs: measuredMs, rate, isInterrupted: signal.aborted, key })
}

/** Whether the probe can measure nothing, however long it runs. Returns false while an election may be under way. */
function isFutile(watch: Watch): boolean {
  const { nodes, active, activeAddress, method } = watch
  const isUnsure = nodes.some((node) => {
    const answers = node.activeAnswers + node.standbyAnswers
    return node.failures === 0 && answers < (node.isShared ? LOOKS : 1)
  })
  const silent = nodes.filter(({ role }) => role === null).length
  // For some seconds after a crash, the standbys still name the dead node.
  const mayElect = active === null && silent < nodes.length && (activeAddress === null || silent > 0)
  if (isUnsure || mayElect) return false
  if (!hasReader(watch)) return true
  return method === 'index' && (active === null || (active.position === null && watch.writes === 0))
}
