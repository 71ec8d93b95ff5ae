/**
 * Runs the shell command of `--until`, which succeeds when a daemon has done its work (docs/guides/grade.md#daemons).
 *
 * Invariant: a success of the command counts only if the command failed earlier in the same run, before the daemon got
 * its first response.
 */

import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClientProcess } from './client-process.ts'
import type { ExchangeLog } from './gateway/exchanges.ts'
import type { Ending } from './trials/trial.ts'

/** Starts the shell command of `--until` or `--always`. */
export type StartCheck = () => ClientProcess

const NOT_FOUND_CODE = 127
const INTERVAL_MS = 100
/**
 * The extra time that a running daemon gets after its work is done, because it may not have sent its first token
 * renewal yet.
 */
const LINGER_MS = 500
/**
 * The longest time that a daemon gets to retry a failed request after it has done its work. Each later fault restarts
 * this time.
 */
const LINGER_MS_MAX = 20_000
/**
 * The longest time that the grader waits for a daemon's next poll or renewal. Each new
 * fault restarts this time.
 */
const AWAITED_MS_MAX = 12_000

/** The hooks with which a run changes how `UntilWatch` watches a daemon. */
export interface UntilCompanion {
  /** Runs a check of `--until`, and makes sure that no check of `--always` runs at the same time. */
  readonly interleave: (check: () => Promise<boolean>) => Promise<boolean>
  /**
   * Returns whether the daemon should be kept running because a poll or a renewal is still expected. `waitedMs` is the
   * time since `--until` succeeded.
   */
  readonly isRequestDue: (waitedMs: number) => boolean
}

/**
 * Watches the `--until` command during one run of a daemon. The methods throw UserError if the shell cannot find the
 * command.
 */
export class UntilWatch {
  state: NonNullable<Ending['until']> = 'unmet'
  #wasSatisfied = false
  #isOver = false
  #extendedAt = 0
  readonly #start: StartCheck
  readonly #ended: Promise<null>
  readonly #companion: UntilCompanion | null

  constructor(start: StartCheck, ended: Promise<unknown>, companion: UntilCompanion | null = null) {
    this.#companion = companion
    this.#start = start
    this.#ended = ended.then(() => null).finally(() => (this.#isOver = true))
  }

  async checkBeforeStart(): Promise<void> {
    this.#wasSatisfied = await this.#check()
  }

  /**
   * Sets the state to `stale` if the `--until` command succeeded before the daemon started, and still succeeds at the
   * daemon's first request. The second check gives the daemon a chance to remove an old result when it starts.
   */
  async checkBeforeAnswer(): Promise<void> {
    if (this.#wasSatisfied && (await this.#check())) this.state = 'stale'
    this.#wasSatisfied = false
  }

  /** Restarts the time that the daemon has to retry a failed request or to send its next poll. */
  extend(): void {
    this.#extendedAt = performance.now()
  }

  /**
   * Watches the daemon until `--until` has succeeded and the daemon has had time to retry its failed requests. Resolves
   * with the daemon's exit code if it has exited, or with null if the caller should stop it.
   */
  async follow(daemon: ClientProcess, log: ExchangeLog): Promise<number | null> {
    const isRunning = (): boolean => !this.#isOver && daemon.isAlive()
    for (let isLast = false; !isLast && this.state === 'unmet';) {
      await sleep(INTERVAL_MS)
      isLast = !isRunning()
      if (!this.#isOver && log.all.length > 0 && (await this.#check())) this.state = 'met'
    }
    const metAt = performance.now()
    const isAwaiting = (now: number): boolean =>
      now - Math.max(metAt, this.#extendedAt) < AWAITED_MS_MAX && this.#companion?.isRequestDue(now - metAt) === true
    while (isRunning() && isAwaiting(performance.now())) await sleep(INTERVAL_MS)
    this.extend()
    for (let end = performance.now() + LINGER_MS; isRunning(); await sleep(INTERVAL_MS)) {
      // Do not await anything between this check and the return, or a request could fail in between without being
      // noticed.
      if (log.isUnsettled()) end = Math.min(this.#extendedAt + LINGER_MS_MAX, performance.now() + LINGER_MS)
      if (performance.now() >= end) break
    }
    return this.#isOver || daemon.isAlive() ? null : daemon.exited
  }

  #check(): Promise<boolean> {
    const check = (): Promise<boolean> => runCheck('--until', this.#start, this.#ended)
    return this.#companion?.interleave(check) ?? check()
  }
}

/**
 * Runs the shell command of `flag` once, and returns whether it exits with 0 before `ended` resolves. Throws UserError
 * if the shell cannot find the command.
 */
export async function runCheck(flag: string, start: StartCheck, ended: Promise<null>): Promise<boolean> {
  const shell = start()
  const code = await Promise.race([shell.exited, ended])
  const output = await shell.stop()
  if (code === NOT_FOUND_CODE) throw new UserError(`${flag} is a shell command, and it was not found: ${output}`)
  return code === 0
}
