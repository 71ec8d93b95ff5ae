/**
 * Distinguishes the code of a simulated program from all other code in the process, by its asynchronous context.
 *
 * Invariant: a global that is replaced for the program still behaves normally for other code, such as the test runner.
 */

import { AsyncLocalStorage, createHook, executionAsyncResource } from 'node:async_hooks'
import { isPromise } from 'node:util/types'
import { runInThisContext } from 'node:vm'

/**
 * The functions that undo a run's changes to globals and prototypes. They are called in reverse order when the run
 * ends.
 */
export type Undo = (() => void)[]

const context = new AsyncLocalStorage<object | null>()
let running: object | null = null
let abandoned: WeakSet<object> | null = null
/** Whether the current callback of the event loop is one that the running program has caused. */
let isOwnTurn = false

/**
 * Keeps the current program out of later runs, because it is unfinished and real I/O may resume it. Its code still
 * joins a run whose own program resumes it, as a module's request loop must.
 */
export const abandonProgram = (): void => void (abandoned ??= new WeakSet()).add(running ?? {})
export const isInAbandonedProgram = (): boolean =>
  !(running !== null && isOwnTurn) && abandoned?.has(context.getStore() ?? {}) === true

/** Keeps `isOwnTurn` up to date. Promises, ticks and microtasks belong to the callback after which they run. */
function watchTurns(undo: Undo): void {
  const [own, inner] = [new WeakSet<object>(), new WeakSet<object>()]
  const hook = createHook({
    init(_, type, __, resource) {
      if (type === 'TickObject' || type === 'Microtask') inner.add(resource)
      else if (type !== 'PROMISE' && isInProgram()) own.add(resource)
    },
    before() {
      const resource = executionAsyncResource()
      if (!isPromise(resource) && !inner.has(resource)) isOwnTurn = own.has(resource)
    },
  }).enable()
  undo.push(() => hook.disable())
  isOwnTurn = true
}

/**
 * Returns whether the calling code belongs to a simulated program. During a run, work that an earlier run's program
 * started counts too, because clients share connection pools and queues between runs.
 */
export const isInProgram = (): boolean => running !== null && context.getStore() != null && !isInAbandonedProgram()
export const isInRunningProgram = (): boolean => running !== null && context.getStore() === running

export const runOutside = <T>(run: () => T): T => context.run(null, run)

/**
 * Runs `body` in the asynchronous context of a simulated program, and afterwards calls the functions that it added to
 * `undo`. Calls must not overlap.
 */
export async function runInScope<T>(body: (undo: Undo) => Promise<T>): Promise<T> {
  const undo: Undo = []
  // The `nextTick` callbacks that other code has queued must run first, because `watchTurns` would mistake each for the
  // start of a new turn of the event loop.
  if (abandoned !== null) await new Promise<void>((done) => realProcess.nextTick(done))
  running = {}
  if (abandoned !== null) watchTurns(undo)
  try {
    return await context.run(running, body, undo)
  } finally {
    running = null
    for (const step of undo.toReversed()) step()
    // Disable the context, because before Node.js 24 it slows down every promise in the process. An abandoned
    // program must keep its context, or a later run would not recognize it.
    if (abandoned === null) context.disable()
  }
}

export function replace<T extends object, Key extends keyof T>(undo: Undo, object: T, key: Key, value: T[Key]): void {
  const before = Object.getOwnPropertyDescriptor(object, key)
  const enumerable = before?.enumerable ?? false
  Object.defineProperty(object, key, { value, enumerable, configurable: true, writable: true })
  undo.push(() => {
    // Leave the property alone if the program has replaced it again, as fake timers do. They delete a global when they
    // are uninstalled and find a value there that is not their own.
    if (object[key] !== value) return
    if (before === undefined) Reflect.deleteProperty(object, key)
    else Object.defineProperty(object, key, before)
  })
}

/**
 * Replaces a method for the simulated program only, while other callers still get the original. `call` receives the
 * method's `this`, its arguments, and a function that calls the original with these arguments or with others.
 */
export function intercept<T extends object>(
  undo: Undo,
  object: T,
  key: keyof T,
  call: (receiver: T, given: readonly unknown[], proceed: (changed?: readonly unknown[]) => unknown) => unknown,
): void {
  const method = new Proxy(object[key] as T[keyof T] & (() => unknown), {
    apply(original, receiver: T, given: unknown[]): unknown {
      const proceed = (changed: readonly unknown[] = given): unknown => Reflect.apply(original, receiver, changed)
      return isInProgram() ? call(receiver, given, proceed) : proceed()
    },
  })
  replace(undo, object, key, method)
}

/** Replaces a getter for the simulated program only. `read` receives the value that other callers get. */
export function interceptGetter(undo: Undo, object: object, key: string, read: (real: unknown) => unknown): void {
  const before = Object.getOwnPropertyDescriptor(object, key)
  const original = Object.create(
    Reflect.getPrototypeOf(object),
    before === undefined ? {} : { [key]: before },
  ) as object
  Reflect.defineProperty(object, key, {
    configurable: true,
    get(): unknown {
      const real: unknown = Reflect.get(original, key, this)
      return isInProgram() ? read(real) : real
    },
  })
  undo.push(() =>
    before === undefined ? Reflect.deleteProperty(object, key) : Reflect.defineProperty(object, key, before),
  )
}

/** The real `process` object. Jest gives each test file a copy of `process`, which receives no events. */
export const realProcess = runInThisContext('process') as NodeJS.Process

/**
 * Passes the program's uncaught exceptions and unhandled rejections to `onError` instead of the test runner, which
 * would not know which run caused them.
 */
export function catchUncaught(undo: Undo, onError: (what: string, error: unknown) => void): void {
  intercept(undo, realProcess, 'emit', (_, [event, error], proceed) => {
    if (event === 'unhandledRejection') onError('an unhandled rejection', error)
    else if (event === 'uncaughtException') onError('an uncaught exception', error)
    else return proceed()
    return true
  })
  // Catch errors in microtasks directly, because Node.js 20 leaves a microtask's context before it reports the error.
  const queue = globalThis.queueMicrotask
  intercept(undo, globalThis, 'queueMicrotask', (_, [task], proceed) => {
    if (typeof task !== 'function') return proceed()
    return queue(() => {
      try {
        task()
      } catch (error) {
        if (!isInProgram()) throw error
        onError('an uncaught exception', error)
      }
    })
  })
}

/**
 * Makes console output run outside the simulated program. Test runners use their own timers and messages to collect
 * output, and those must not count as the program's.
 */
export function keepOutputOutside(undo: Undo): void {
  // Wrap `console` only under vitest, whose console bypasses stdout and stderr. Jest would report this file as the
  // caller of every log line.
  if (process.env['VITEST'] !== undefined)
    for (const key of ['log', 'info', 'warn', 'error', 'debug'] as const)
      intercept(undo, console, key, (_, __, proceed) => runOutside(proceed))
  for (const stream of [process.stdout, process.stderr])
    intercept(undo, stream, 'write', (_, __, proceed) => runOutside(proceed))
}
