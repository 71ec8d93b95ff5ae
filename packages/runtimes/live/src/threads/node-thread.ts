/** Controls one node's thread from its parent: starts it, sends commands, and receives replies and history records. */

import type { TransferListItem } from 'node:worker_threads'
import type { HistoryRecord, LinkId } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { createExitGuard, releaseExitGuard, terminateGuarded, type ExitGuard } from '../machine/exit-guard.ts'
import { realTime } from '../machine/real-time.ts'
import { removeDeadline } from '../machine/running-time.ts'
import { markStopped } from '../machine/shared-state.ts'
import type { LagNote } from '../node/lag-notes.ts'
import { claimRequest, type Adoption } from '../node/adoptions.ts'
import type { LiveStatus, NodeCommand, NodeReport } from '../node/node-commands.ts'
import type { NodeSetup } from '../setup/node-setup.ts'
import { returnThread, takeThread } from './spare-threads.ts'

/** The thread has exited, maybe before it could reply. */
export class NodeExited extends Error {}

export interface NodeThread {
  /** Resolves when the command is executed. Rejects if it fails, with NodeExited if the thread has exited. */
  send(command: NodeCommand, transfer?: readonly TransferListItem[]): Promise<LiveStatus>
  /** Ends the thread after the current turn of its event loop, or in the middle of one that takes too long. */
  kill(): Promise<void>
  /** Stops the node, and keeps its thread for another cluster if nothing of the node is left in it. */
  stop(): Promise<void>
}

/** A node starts in a fraction of a second, but has taken over 30 s on a machine with a load of 35. */
const START_SECONDS_MAX = 120
const EXIT_TIMEOUT_MS = 1_000

/** The advice in errors about nodes that did not start or elect a leader in time. */
export const BUSY_MACHINE_HINT: string =
  'The machine may be too busy or short of memory: stop other programs, or start fewer nodes, and try again'

/** The message that makes a thread start a node. */
export interface NodeThreadData {
  readonly setup: NodeSetup
  readonly extra: unknown
  readonly exitGuard: ExitGuard
}

export async function startNodeThread(
  entry: URL,
  data: Omit<NodeThreadData, 'exitGuard'>,
  observe: (records: readonly HistoryRecord[], isCut: boolean) => void,
  onRelease: (link: LinkId) => void,
  onAdopt: (adoption: Adoption) => Promise<void>,
  onExit: (reason: string) => void,
  onLagNote?: (note: LagNote) => void,
): Promise<NodeThread> {
  const thread = takeThread(entry, data.setup.id)
  const { worker } = thread
  const exitGuard = createExitGuard()
  worker.postMessage({ ...data, exitGuard } satisfies NodeThreadData)
  const pending = new Map<
    number,
    { readonly resolve: (status: LiveStatus) => void; readonly reject: (error: Error) => void }
  >()
  let commands = 0
  let hasExited = false
  let isKilled = false

  const exited = new Promise<void>((resolve) => worker.once('exit', () => resolve()))
  const terminate = (): Promise<void> => {
    terminateGuarded(exitGuard, worker)
    return exited
  }
  const end = (reason: string): void => {
    if (hasExited) return
    hasExited = true
    releaseExitGuard(exitGuard)
    // A thread that is terminated, or runs out of memory, cannot withdraw its own deadline and shared state.
    removeDeadline(data.setup.runningTime)
    if (data.setup.sharedState !== undefined) markStopped(data.setup.sharedState)
    for (const { reject } of pending.values()) reject(new NodeExited(reason))
    pending.clear()
    if (!isKilled) onExit(reason)
  }

  await new Promise<void>((resolve, reject) => {
    const cancelTimeout = realTime.after(START_SECONDS_MAX * 1000, () =>
      fail(new UserError(`${data.setup.id} did not start within ${START_SECONDS_MAX} s. ${BUSY_MACHINE_HINT}`)),
    )
    let failure: Error | null = null
    // Terminate the thread before rejecting, because the caller has no handle to it and may open its disk next. Keep
    // the first error, because the resulting exit calls this function again.
    const fail = (error: Error): void => {
      cancelTimeout()
      failure ??= error
      void terminate().finally(() => reject(failure))
    }
    worker.on('message', (report: NodeReport) => {
      switch (report.kind) {
        case 'ready':
          cancelTimeout()
          return resolve()
        case 'records':
          return observe(report.records, report.isCut)
        case 'released':
          return onRelease(report.link)
        case 'lag-note':
          return onLagNote?.(report.note)
        case 'adopt':
          return claimRequest(report.claim) ? void adopt(report.adoption) : undefined
        case 'done':
          pending.get(report.order)?.resolve(report.status)
          return void pending.delete(report.order)
        case 'failed':
          pending.get(report.order)?.reject(new Error(report.why))
          return void pending.delete(report.order)
      }
    })
    worker.on('error', (error: Error) => {
      fail(error)
      end(`${data.setup.id} failed: ${error.message}`)
    })
    worker.on('exit', () => {
      fail(new Error(`${data.setup.id} ended before it was ready`))
      end(`${data.setup.id} has ended`)
    })
  })

  const send: NodeThread['send'] = (command, transfer = []) =>
    new Promise((resolve, reject) => {
      if (hasExited) return reject(new NodeExited(`${data.setup.id} is not running: restart it first`))
      const order = ++commands
      pending.set(order, { resolve, reject })
      worker.postMessage({ order, what: command }, [...transfer])
    })

  async function adopt(adoption: Adoption): Promise<void> {
    const error = await onAdopt(adoption).then(
      () => null,
      (cause: unknown) => (cause instanceof Error ? cause.message : String(cause)),
    )
    // If the node has exited meanwhile, its client has lost the connection, and waits for nothing.
    await send({ kind: 'adopted', error }).catch(() => undefined)
  }

  async function kill(): Promise<void> {
    isKilled = true
    if (!hasExited) worker.postMessage({ order: ++commands, what: { kind: 'die' } satisfies NodeCommand })
    await Promise.race([exited, realTime.sleep(EXIT_TIMEOUT_MS)])
    await terminate()
    end(`${data.setup.id} was killed`)
  }

  async function stop(): Promise<void> {
    isKilled = true
    try {
      await send({ kind: 'stop' })
    } catch {
      return kill()
    }
    end(`${data.setup.id} has stopped`)
    returnThread(thread)
  }

  return { send, kill, stop }
}
