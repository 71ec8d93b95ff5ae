/**
 * Runs the command of `--setup` for `exec` and `bench`. Like the `given` data of a scenario, the setup is not affected
 * by lag: it talks to the active node, and the user's main command starts after the standbys have caught up.
 */

import { IDLE_SETUP_WARNING, runSetup, type Setup } from '@fourtwelve/grader'
import { testControl, type RunningCluster } from '@fourtwelve/test-cluster'
import type { Io } from '../terminal/io.ts'
import { say } from '../terminal/say.ts'

const CATCH_UP_MINUTES_MAX = 5
/** How long to wait for the standbys to catch up before printing a message that explains the wait. */
const SILENT_MS = 3_000

/**
 * Runs the setup command against the active node, and waits until the standbys have applied its writes. If they have
 * not done so after `CATCH_UP_MINUTES_MAX`, it prints a warning and goes on. Returns null if a signal interrupts it,
 * and throws UserError if the setup command fails.
 */
export async function setUp(
  command: string,
  running: RunningCluster,
  env: NodeJS.ProcessEnv,
  io: Io,
  interrupted: Promise<unknown>,
  countRequests: () => Promise<number>,
): Promise<Setup | null> {
  const address = running.addresses[running.active[0]]
  const direct = { VAULT_ADDR: address, ...(env['BAO_ADDR'] === undefined ? {} : { BAO_ADDR: address }) }
  const requestsBefore = await countRequests()
  const setup = await runSetup(command, { ...env, ...direct }, interrupted)
  if (setup === null) return null
  if ((await countRequests()) === requestsBefore) say(io.stderr, IDLE_SETUP_WARNING)
  const timer = setTimeout(
    say,
    SILENT_MS,
    io.stderr,
    'waiting out the lag, so that the standbys have the data of --setup',
  )
  const applied = testControl(running.control).waitUntilApplied('all', CATCH_UP_MINUTES_MAX * 60_000)
  const outcome = await Promise.race([
    applied.then(
      () => 'applied',
      () => 'behind',
    ),
    interrupted.then(() => null),
  ])
  clearTimeout(timer)
  if (outcome === 'behind') say(io.stderr, 'warning: the command starts although a standby lacks some data of --setup')
  return outcome === null ? setup.stop().then(() => null) : setup
}
