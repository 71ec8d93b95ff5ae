/**
 * Runs the command of `--until`, which tells when a daemon has done its work (docs/grade.md#daemons).
 * Invariant: its success counts only if it has failed in the same run, before the daemon got its first answer.
 */

import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { startShell, type ClientProcess } from './client-process.ts'
import type { ExchangeLog } from './gateway/exchanges.ts'
import type { Ending } from './trials/trial.ts'

export interface Until {
  readonly command: string
  readonly env: NodeJS.ProcessEnv
}

const NOT_FOUND_CODE = 127
const INTERVAL_MS = 100
/** A daemon that has done its work goes on for a moment, because it may renew its token only then. */
const LINGER_MS = 500
/** How long it has to repeat a request that has failed, from then or from a later fault. */
const LINGER_MS_MAX = 20_000
/** With `--always` or `--strict`, a daemon is watched so long for its next poll or its renewal. */
const AWAITED_MS_MAX = 12_000

/** What `--always` and `--strict` add to the watch. */
export interface UntilCompanion {
  /** Runs a check of `--until` while no check of `--always` runs. */
  readonly interleave: (check: () => Promise<boolean>) => Promise<boolean>
  /** Whether to keep the daemon running for a poll or a renewal. `waitedMs` is the time since `--until` succeeded. */
  readonly isRequestDue: (waitedMs: number) => boolean
}

/** For one run. Its methods throw UserError if a shell does not find the command. */
export class UntilWatch {
  state: NonNullable<Ending['until']> = 'unmet'
  #wasSatisfied = false
  #isOver = false
  #extendedAt = 0
  readonly #until: Until
  readonly #ended: Promise<null>
  readonly #companion: UntilCompanion | null

  constructor(until: Until, ended: Promise<unknown>, companion: UntilCompanion | null = null) {
    this.#companion = companion
    this.#until = until
    this.#ended = ended.then(() => null).finally(() => (this.#isOver = true))
  }

  async checkBeforeStart(): Promise<void> {
    this.#wasSatisfied = await this.#check()
  }

  /** The daemon may remove what satisfies the command, but it must do so before its first request. */
  async checkBeforeAnswer(): Promise<void> {
    if (this.#wasSatisfied && (await this.#check())) this.state = 'stale'
    this.#wasSatisfied = false
  }

  /** Gives the daemon its whole time for a retry again. */
  extend(): void {
    this.#extendedAt = performance.now()
  }

  /** Resolves with the daemon's exit code, or with null when it is to be ended. */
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
      // No wait may come between this look and the end, or a request could fail unnoticed.
      if (log.isUnsettled()) end = Math.min(this.#extendedAt + LINGER_MS_MAX, performance.now() + LINGER_MS)
      if (performance.now() >= end) break
    }
    return this.#isOver || daemon.isAlive() ? null : daemon.exited
  }

  #check(): Promise<boolean> {
    const check = (): Promise<boolean> => runCheck('--until', this.#until, this.#ended)
    return this.#companion?.interleave(check) ?? check()
  }
}

/** Returns whether the command succeeds before the run has ended. Throws UserError if a shell does not find it. */
export async function runCheck(flag: string, { command, env }: Until, ended: Promise<null>): Promise<boolean> {
  const shell = startShell(command, env)
  const code = await Promise.race([shell.exited, ended])
  const output = await shell.stop()
  if (code === NOT_FOUND_CODE) throw new UserError(`${flag} is a shell command, and it was not found: ${output}`)
  return code === 0
}
