/** Sends tasks to the simulator. One runs, the newest waits, and those between are dropped: a drag makes many. */

import type { SimulationResult, SimulationTask } from './simulate.ts'

type Done = (result: SimulationResult) => void

export interface SimulatorClient {
  /** `done` is not called if a newer task replaces this one. */
  run(task: SimulationTask, done: Done): void
  /** The same for a task that nobody waits for: it runs when there is nothing else to do. */
  runLater(task: SimulationTask, done: Done): void
}

interface Waiting {
  readonly task: SimulationTask
  readonly done: Done
}

/** The usual job takes a tenth of a second. A scenario from an address can take any time, and all memory. */
const RUN_MS_MAX = 60_000
const TOO_LARGE = `The scenario is too large for a page: shorten its \`duration\`, or use \`npx fourtwelve run FILE\`.`

/** The code of the worker is text in the page, because a file cannot load another one. Null without workers. */
export function createSimulatorClient(): SimulatorClient | null {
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
    // The next task starts another one. Otherwise, a worker that cannot load would be replaced forever.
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
