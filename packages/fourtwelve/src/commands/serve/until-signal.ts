/** Runs a cluster until a signal arrives. Invariant: with --json, standard output has only the JSON line. */

import type { ServeConfig } from '@fourtwelve/scenario'
import type { RunningCluster } from '@fourtwelve/test-cluster'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import type { ServeFlags } from '../../cluster/options.ts'
import type { ServePlan } from '../../cluster/plan.ts'
import { toReady } from '../../cluster/ready-file.ts'
import { DEV_SERVER_READY, openHostWarning, serveBanner } from './text.ts'
import { withCluster } from '../../cluster/with-cluster.ts'

export function serveUntilSignal(plan: ServePlan, io: Io): Promise<ExitCode> {
  const { flags, served } = plan
  // The signal handler is installed first, so that a signal during the start also stops the cluster.
  const signal = io.untilSignal()
  return withCluster(plan, io, {
    onReset(after) {
      if (flags.json === true) return
      const [root, key] = [after.rootToken(), after.cluster.unsealKey]
      const keys = root === null || key === null ? '' : `Root Token: ${root}\nUnseal Key: ${key}\n`
      io.stdout.write(`\nThe cluster was reset.\n${keys}`)
    },
    async use(running, caFile) {
      printReady(running, flags, served, caFile, io)
      // If standard output is closed, nobody has read the address, so the cluster stops instead of holding its ports.
      if ((await io.flush?.()) !== 'closed') await signal
      return EXIT.pass
    },
  })
}

function printReady(
  running: RunningCluster,
  flags: ServeFlags,
  served: ServeConfig,
  caFile: string | null,
  io: Io,
): void {
  if (flags.host !== '127.0.0.1' && flags.host !== 'localhost' && flags.host !== '::1')
    io.stderr.write(openHostWarning(flags.host))
  if (flags.json === true) return io.stdout.write(`${JSON.stringify(toReady(running, caFile))}\n`)
  io.stdout.write(serveBanner(running, served, { flags, caFile, style: textStyle(io.stdout, io.env) }))
  if (io.env['FOURTWELVE_IN_IMAGE'] === '1') io.stdout.write(DEV_SERVER_READY)
}
