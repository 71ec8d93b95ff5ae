/**
 * Sends tasks to the simulator. A drag creates many, so `run` and `runLater` each keep only their newest waiting task.
 */

import type { AdviceMessage, AdviceTask } from './advise.ts'
import type { SimulationResult, SimulationTask } from './simulate.ts'

type Done = (result: SimulationResult) => void

export interface SimulatorClient {
  /** `done` is not called if a newer task replaces this one before it starts. */
  run(task: SimulationTask, done: Done): void
  /** Like `run`, but the task starts only when no task from `run` is waiting. */
  runLater(task: SimulationTask, done: Done): void
}

export interface AdvisingClient extends SimulatorClient {
  /** A comparison takes seconds, so it gets a thread of its own. Returns a function that stops it. */
  advise(task: AdviceTask, onMessage: (message: AdviceMessage) => void): () => void
}

interface Waiting {
  readonly task: SimulationTask
  readonly done: Done
}

/**
 * The time limit of one simulation. The default workload takes 0.1 s, but a scenario from a URL could take any amount
 * of time and memory.
 */
const RUN_MS_MAX = 60_000
const TOO_LARGE = `The scenario is too large for a page: shorten its \`duration\`, or use \`npx fourtwelve run FILE\`.`

/** Returns null without Web Workers. The worker's code is embedded in the page, as a local file cannot load another. */
export function createSimulatorClient(): AdvisingClient | null {
  const code = document.getElementById('simulator')?.textContent ?? ''
  if (code === '' || typeof Worker === 'undefined') return null
  const address = URL.createObjectURL(new Blob([code], { type: 'text/javascript' }))
  let running: Waiting | null = null
  let next: Waiting | null = null
  let later: Waiting | null = null
  let timer: ReturnType<typeof setTimeout> | undefined

  const finish = (result: SimulationResult): void => {
    clearTimeout(timer)
    const finished = running
    running = null
    start()
    finished?.done(result)
  }
  const startWorker = (): Worker => {
    const started = new Worker(address)
    started.addEventListener('message', ({ data }: MessageEvent<SimulationResult>) => finish(data))
    started.addEventListener('error', giveUp)
    return started
  }
  const giveUp = (): void => {
    worker?.terminate()
    // Only the next task starts a new worker. Otherwise, a worker that cannot load would be replaced forever.
    worker = null
    finish({ problems: [TOO_LARGE] })
  }
  const start = (): void => {
    if (running !== null) return
    if (next !== null) [running, next] = [next, null]
    else [running, later] = [later, null]
    if (running === null) return
    worker ??= startWorker()
    worker.postMessage(running.task)
    timer = setTimeout(giveUp, RUN_MS_MAX)
  }
  let worker: Worker | null = startWorker()
  return {
    advise: createAdviser(address),
    run(task, done) {
      next = { task, done }
      start()
    },
    runLater(task, done) {
      later = { task, done }
      start()
    },
  }
}

const ADVICE_MS_MAX = 300_000

/**
 * Keeps a worker that has finished a comparison for the next one, because the browser has compiled its code by then. A
 * worker that is still busy can only be terminated.
 */
function createAdviser(address: string): AdvisingClient['advise'] {
  let idle: Worker | null = null
  return (task, onMessage) => {
    const worker = idle ?? new Worker(address)
    idle = null
    const listening = new AbortController()
    const { signal } = listening
    const release = (hasFinished: boolean): void => {
      if (signal.aborted) return
      listening.abort()
      clearTimeout(timer)
      if (hasFinished && idle === null) idle = worker
      else worker.terminate()
    }
    const receive = (message: AdviceMessage): void => {
      if ('advice' in message || 'problem' in message) release('advice' in message)
      onMessage(message)
    }
    const giveUp = (): void =>
      receive({ problem: 'The comparison is too large for a page: use `npx fourtwelve compare`.' })
    const timer = setTimeout(giveUp, ADVICE_MS_MAX)
    worker.addEventListener('message', ({ data }: MessageEvent<AdviceMessage>) => receive(data), { signal })
    worker.addEventListener('error', giveUp, { signal })
    worker.postMessage(task)
    return () => release(false)
  }
}
