/**
 * Moves a program's timers into simulated time. It takes over the `Timeout` objects that Node.js creates instead of
 * replacing `setTimeout`, so it works however and whenever the program obtained its timer function.
 */

import { AsyncResource } from 'node:async_hooks'
import { dirname } from 'node:path'
import { clearTimeout, setTimeout } from 'node:timers'
import { micros, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import { intercept, runOutside, type Undo } from './scope.ts'

/** A Node.js `Timeout` with its internal fields, which have been the same since Node.js 11. */
export interface NodeTimeout extends NodeJS.Timeout {
  _idleTimeout: number
  _timerArgs: unknown[] | undefined
  readonly _repeat: number | null
  readonly _destroyed: boolean
  /** Node.js links the running timers that have the same delay in a ring. */
  readonly _idleNext?: NodeTimeout | null
}

interface Timer {
  readonly delayMs: number
  /** `delay` is the simulated wait. Node.js rounds `delayMs` down to whole milliseconds, but `sleep` does not. */
  readonly delay: Micros
  /** The asynchronous context in which the timer was set, and in which its callback runs. */
  readonly context: AsyncResource
  readonly callers: readonly NodeJS.CallSite[]
  /**
   * The code that set the timer. The timers of `fetch` and of sockets belong to connections, which may outlive the run.
   */
  readonly owner: 'program' | 'fetch' | 'socket'
  /**
   * Whether the timer was already running on the real clock when the program called `refresh` on it, as a logger's
   * timer may be. Such a timer returns to the real clock after the run.
   */
  readonly isBorrowed: boolean
  due: Micros
}

interface TimerOptions {
  readonly now: () => Micros
  readonly after: (delay: Micros, then: () => void) => void
  readonly onFire: () => void
  readonly onError: (error: unknown) => void
}

export interface Timers {
  /**
   * Moves a timer that the program is starting into simulated time. The object may have been adopted before, because
   * newer versions of Node.js reuse a socket's cleared timer.
   */
  adopt(timeout: NodeTimeout): void
  /**
   * Fires the timer that drives all timeouts of undici, if a real request has left it running on the real clock. The
   * timer then stops, or continues in simulated time if a real request is still open.
   */
  takeOverFetchTimers(): void
  /** Waits on a timer of the program, whose delay may be shorter or longer than Node.js allows. */
  sleep(delay: Micros): Promise<void>
  /**
   * Returns whether a timer from the global `setTimeout` ends up in simulated time. It does not if fake timers are
   * installed.
   */
  isConnected(): boolean
  /** Returns the due time of the next timer that the program may be waiting for, or null if there is none. */
  nextDue(): Micros | null
  /** Returns the time of the program's clocks, which `fireAwaited` moves ahead of the cluster's. */
  now(this: void): Micros
  /**
   * Fires every timer that the program may be waiting for, `late` after its due time and without running the cluster.
   * Returns their number.
   */
  fireAwaited(late: Micros): number
  fired(): number
  /** Describes each of the program's pending timers that would keep a real process from exiting. */
  listLeft(): readonly string[]
  /** Cancels the program's own timers, and moves all other timers back to the real clock. */
  release(): void
}

/**
 * The longest delay that Node.js allows, about 24 days. A simulated timer gets this real delay, so that the real clock
 * never fires it.
 */
const PARKED_MS = 2 ** 31 - 1
const CALLERS_MAX = 13
const TIMER_CODE = /^node:(?:internal\/)?(?:timers|async_hooks)/
const FETCH_CODE = /[\\/]undici[\\/]/
/** The shared timer of undici has the first delay in current versions, and the second in undici 5. */
const FETCH_TICKS_MS = [499, 1_000]
const FETCH_TICK_SOURCE = /\bfastTimers\b/
const SOCKET_CODE = /^node:(?:net|_http|internal\/stream_base)/

/**
 * The timer callbacks that are known to belong to `fetch`. It sets several timers per request with the same callbacks,
 * so this cache avoids capturing a stack trace for each.
 */
const FETCH_CALLBACKS = new WeakSet<object>()

/** A timer is no longer parked once it is cleared, even if code outside the program has reused it since. */
const isParked = (timeout: NodeTimeout): boolean => !timeout._destroyed && timeout._idleTimeout === PARKED_MS

export function createTimers(undo: Undo, options: TimerOptions): Timers {
  const { after, onFire, onError } = options
  const pending = new Map<NodeTimeout, Timer>()
  let fired = 0
  let skippedTo = 0
  const now = (): Micros => micros(Math.max(options.now(), skippedTo))

  const schedule = (timeout: NodeTimeout, timer: Timer): void => {
    const due = micros(now() + timer.delay)
    timer.due = due
    after(timer.delay, () => {
      if (pending.get(timeout) === timer && timer.due === due && isParked(timeout)) fire(timeout, timer)
    })
  }

  const adopt = (timeout: NodeTimeout, isNew = true): void => {
    if (typeof timeout._idleTimeout !== 'number') return
    const { callers, owner } = findOrigin(timeout)
    // A connection that was opened before the run, such as one to a database, keeps its idle timeout on the real clock.
    if (owner === 'socket' && !isNew) return
    const context = new AsyncResource('SimulatedTimeout')
    const isBorrowed = !isNew && !timeout._destroyed
    const delayMs = timeout._idleTimeout
    const delay = micros(Math.trunc(delayMs) * MICROS_PER_MS)
    const timer: Timer = { delayMs, delay, context, callers, owner, isBorrowed, due: now() }
    timeout._idleTimeout = PARKED_MS
    // Only a new object is still linked to itself. Any other must be started again for its parked delay to apply.
    if (timeout._idleNext !== timeout) runOutside(() => timeout.refresh())
    pending.set(timeout, timer)
    schedule(timeout, timer)
  }

  /** Stops a timer, and leaves it in the state of one that has fired, so that `refresh` can start it again. */
  const expire = (timeout: NodeTimeout, { delayMs }: Timer): void => {
    const { _onTimeout, _timerArgs } = timeout
    pending.delete(timeout)
    clearTimeout(timeout)
    Object.assign(timeout, { _onTimeout, _timerArgs, _idleTimeout: delayMs })
  }

  const fire = (timeout: NodeTimeout, timer: Timer): void => {
    if (timeout._repeat === null) expire(timeout, timer)
    else schedule(timeout, timer)
    if (timer.owner === 'program') fired += 1
    onFire()
    try {
      timer.context.runInAsyncScope(() => timeout._onTimeout(...(timeout._timerArgs ?? [])))
    } catch (error) {
      onError(error)
    }
  }

  const listPending = (): readonly (readonly [NodeTimeout, Timer])[] => {
    for (const timeout of pending.keys()) if (!isParked(timeout)) pending.delete(timeout)
    return [...pending]
  }

  /** An unref'ed timer of up to 1 ms counts too, because `fetch` waits for one before it reuses a connection. */
  const listAwaited = (): ReturnType<typeof listPending> =>
    listPending().filter(([timeout, { owner, delayMs }]) => owner === 'program' || delayMs <= 1 || timeout.hasRef())

  /** Fires the timer that all `fetch` requests share, so that it finds that they have ended and stops itself. */
  const fireFetchTimers = (): void => {
    for (const [timeout, timer] of listPending()) if (timer.owner === 'fetch') fire(timeout, timer)
  }

  const sample = runOutside(() => setTimeout(() => undefined))
  clearTimeout(sample)
  intercept(undo, Object.getPrototypeOf(sample) as NodeTimeout, 'refresh', (timeout, _, proceed) => {
    // A cleared timer has no callback. If it had already fired, Node.js would start it again only to call nothing.
    if (timeout._onTimeout == null) return timeout
    if (!isParked(timeout)) pending.delete(timeout)
    const timer = pending.get(timeout)
    if (timer === undefined) adopt(timeout, false)
    else schedule(timeout, timer)
    return pending.has(timeout) ? timeout : proceed()
  })

  return {
    adopt,
    takeOverFetchTimers() {
      for (const timeout of FETCH_TICKS_MS.flatMap(listRealTimers)) {
        if (!FETCH_TICK_SOURCE.test(String(timeout._onTimeout))) continue
        FETCH_CALLBACKS.add(timeout._onTimeout)
        adopt(timeout, false)
      }
      fireFetchTimers()
    },
    sleep: (delay) =>
      new Promise((done) => {
        const timeout = runOutside(() => setTimeout(done, PARKED_MS)) as NodeTimeout
        const timer: Timer = {
          delayMs: delay / MICROS_PER_MS,
          delay,
          context: new AsyncResource('SimulatedTimeout'),
          callers: listCallers(),
          owner: 'program',
          isBorrowed: false,
          due: now(),
        }
        pending.set(timeout, timer)
        schedule(timeout, timer)
      }),
    fired: () => fired,
    isConnected() {
      const before = pending.size
      const probe = globalThis.setTimeout(() => undefined)
      const isAdopted = pending.size > before
      globalThis.clearTimeout(probe)
      return isAdopted
    },
    nextDue() {
      let next: Micros | null = null
      for (const [, { due }] of listAwaited()) if (due < (next ?? Infinity)) next = due
      return next
    },
    now,
    fireAwaited(late) {
      const awaited = listAwaited().toSorted(([, a], [, b]) => a.due - b.due)
      for (const [timeout, timer] of awaited) {
        // The callback of an earlier timer may have cleared this one.
        if (!isParked(timeout)) continue
        skippedTo = Math.max(skippedTo, timer.due + late)
        fire(timeout, timer)
      }
      return awaited.length
    },
    listLeft: () =>
      listPending().flatMap(([timeout, timer]) =>
        timeout.hasRef() && timer.owner === 'program' && !timer.isBorrowed ? [describeTimer(timeout, timer)] : [],
      ),
    release() {
      fireFetchTimers()
      for (const [timeout, timer] of listPending()) {
        expire(timeout, timer)
        if (timer.owner !== 'program' || timer.isBorrowed) runOutside(() => timeout.refresh())
      }
    },
  }
}

function listRealTimers(delayMs: number): readonly NodeTimeout[] {
  const probe = runOutside(() => setTimeout(() => undefined, delayMs)) as NodeTimeout
  const found: NodeTimeout[] = []
  for (let next = probe._idleNext; next != null && next !== probe; next = next._idleNext) found.push(next)
  clearTimeout(probe)
  // The head of the ring is not a timer.
  return found.filter(({ _onTimeout }) => _onTimeout != null)
}

function findOrigin({ _onTimeout: callback }: NodeTimeout): Pick<Timer, 'callers' | 'owner'> {
  if (FETCH_CALLBACKS.has(callback)) return { callers: [], owner: 'fetch' }
  const callers = listCallers()
  const file = callers[0]?.getFileName() ?? ''
  const owner = FETCH_CODE.test(file) ? 'fetch' : SOCKET_CODE.test(file) ? 'socket' : 'program'
  if (owner === 'fetch') FETCH_CALLBACKS.add(callback)
  return { callers, owner }
}

/**
 * Returns the call stack, starting at the code that called the timer function. It returns raw call sites, because
 * formatting a stack trace for each timer would be much slower.
 */
function listCallers(): readonly NodeJS.CallSite[] {
  const before = { prepareStackTrace: Error.prepareStackTrace, stackTraceLimit: Error.stackTraceLimit }
  Object.assign(Error, { prepareStackTrace: (_: Error, sites: unknown) => sites, stackTraceLimit: CALLERS_MAX })
  const { stack } = new Error('a timer is set') as { stack: unknown }
  Object.assign(Error, before)
  const sites = Array.isArray(stack) ? (stack as NodeJS.CallSite[]) : []
  const ownFolder = dirname(sites[0]?.getFileName() ?? '')
  return sites.filter((site) => {
    const file = site.getFileName()
    return file != null && dirname(file) !== ownFolder && !TIMER_CODE.test(file)
  })
}

function describeTimer({ _repeat }: NodeTimeout, { delayMs, callers }: Timer): string {
  const caller = callers.find((site) => site.getFileName()?.startsWith('node:') === false)
  const place = caller === undefined ? '' : `, set in ${caller.getFileName()}`
  return `${_repeat === null ? 'a timer' : 'an interval'} of ${delayMs}ms${place}`
}
