/**
 * Runs the shell command of `--always` repeatedly while a daemon is graded. Once the command has succeeded, it must
 * keep succeeding until the run ends (docs/guides/grade.md#daemons).
 */

import { groupBy } from '@fourtwelve/protocol'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Exchange } from './gateway/exchanges.ts'
import type { Ending } from './trials/trial.ts'
import { runCheck, type StartCheck } from './until-command.ts'

const INTERVAL_MS = 100

/**
 * Watches the `--always` command during one run of the client. The methods throw UserError if the shell cannot find the
 * command.
 */
export class AlwaysWatch {
  hasSucceeded = false
  isBroken = false
  /** Whether the `--until` command may have removed the daemon's result before the `--always` command could see it. */
  #mayHaveMissedResult = false
  #isArmed = false
  #isOver = false
  #queue: Promise<unknown> = Promise.resolve()
  readonly #start: StartCheck
  readonly #ended: Promise<null>

  constructor(start: StartCheck, ended: Promise<unknown>) {
    this.#start = start
    this.#ended = ended.then(() => null).finally(() => (this.#isOver = true))
  }

  /**
   * Runs the `--always` command at intervals until the run ends. The checks start only when `hasBegun` returns true, so
   * that a result left by an earlier run does not count as a success.
   */
  async follow(hasBegun: () => boolean): Promise<void> {
    for (; !this.#isOver; await sleep(INTERVAL_MS)) if (hasBegun()) await this.check()
  }

  check(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.isBroken || this.#isOver) return
      const run = (): Promise<boolean> => runCheck('--always', this.#start, this.#ended)
      // A failed check is repeated once, because a file that is rewritten in place is empty for a moment.
      const isSatisfied = (await run()) || (this.#isArmed && (await run()))
      this.isBroken = this.#isArmed && !isSatisfied && !this.#isOver
      this.#isArmed ||= isSatisfied
      this.hasSucceeded ||= isSatisfied
    })
  }

  /**
   * Runs a check of `--until` between two checks of `--always`, and returns its result. A successful `--until` command
   * may remove the daemon's result, so `--always` is then allowed to fail until it has succeeded again.
   */
  interleave(checkUntil: () => Promise<boolean>): Promise<boolean> {
    return this.#enqueue(async () => {
      const isMet = await checkUntil()
      if (isMet) this.#isArmed = false
      if (isMet && !this.hasSucceeded) this.#mayHaveMissedResult = !(await checkUntil())
      return isMet
    })
  }

  /**
   * Returns the final state of `--always` for this run. `usual` is its final state in the baseline (the run without
   * faults).
   */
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

/**
 * The number of times that a daemon must read a secret before `--always` can catch it blanking the secret. `--until`
 * may remove the result of the first read, the second read restores it, and a fault in the third can blank it.
 */
const POLLS_NEEDED = 3

/**
 * Returns whether the client has read the same secret at least `POLLS_NEEDED` times. Reads below `sys/` and `auth/` do
 * not count, because clients repeat them while they start.
 */
export function hasPolled(exchanges: readonly Exchange[]): boolean {
  const reads = exchanges.filter(({ kind, path }) => kind === 'read' && !/^(?:sys|auth)\//.test(path))
  return [...groupBy(reads, ({ key }) => key).values()].some(({ length }) => length >= POLLS_NEEDED)
}
