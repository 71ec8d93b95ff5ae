/** Runs the command of `--always`, which must succeed throughout a run once it has (docs/grade.md#daemons). */

import { setTimeout as sleep } from 'node:timers/promises'
import { groupBy } from './effects/difference.ts'
import type { Exchange } from './gateway/exchanges.ts'
import type { Ending } from './trials/trial.ts'
import { runCheck, type Until } from './until-command.ts'

const INTERVAL_MS = 100

/** For one run. Its methods throw UserError if a shell does not find the command. */
export class AlwaysWatch {
  hasSucceeded = false
  isBroken = false
  /** The command of `--until` has removed a result that this command had no chance to see. */
  #mayHaveMissedResult = false
  #isArmed = false
  #isOver = false
  #queue: Promise<unknown> = Promise.resolve()
  readonly #always: Until
  readonly #ended: Promise<null>

  constructor(always: Until, ended: Promise<unknown>) {
    this.#always = always
    this.#ended = ended.then(() => null).finally(() => (this.#isOver = true))
  }

  /** Checks until the run ends. What an earlier run has left does not count before `hasBegun` returns true. */
  async follow(hasBegun: () => boolean): Promise<void> {
    for (; !this.#isOver; await sleep(INTERVAL_MS)) if (hasBegun()) await this.check()
  }

  check(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.isBroken || this.#isOver) return
      const run = (): Promise<boolean> => runCheck('--always', this.#always, this.#ended)
      // A failure is checked again, because a file that is rewritten in place is empty for a moment.
      const isSatisfied = (await run()) || (this.#isArmed && (await run()))
      this.isBroken = this.#isArmed && !isSatisfied && !this.#isOver
      this.#isArmed ||= isSatisfied
      this.hasSucceeded ||= isSatisfied
    })
  }

  /** The command of `--until` may remove the result when it succeeds, so `--always` must then succeed anew. */
  interleave(checkUntil: () => Promise<boolean>): Promise<boolean> {
    return this.#enqueue(async () => {
      const isMet = await checkUntil()
      if (isMet) this.#isArmed = false
      if (isMet && !this.hasSucceeded) this.#mayHaveMissedResult = !(await checkUntil())
      return isMet
    })
  }

  /** `usual` is the state at the end of the baseline. */
  conclude(usual: Ending['always']): Ending['always'] {
    if (this.isBroken) return 'broken'
    if (this.hasSucceeded) return 'held'
    return usual === 'held' && !this.#mayHaveMissedResult ? 'missed' : 'unmet'
  }

  #enqueue<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(task)
    this.#queue = result.catch(() => undefined)
    return result
  }
}

/** `--until` may remove the result of the first poll, so only the third finds a result that it can blank. */
const POLLS_NEEDED = 3

/** Whether a secret was polled. Clients also repeat reads below `sys/` and `auth/` while they start. */
export function hasPolled(exchanges: readonly Exchange[]): boolean {
  const reads = exchanges.filter(({ kind, path }) => kind === 'read' && !/^(?:sys|auth)\//.test(path))
  return [...groupBy(reads, ({ key }) => key).values()].some(({ length }) => length >= POLLS_NEEDED)
}
