/** Defines the command `fourtwelve cleanup [ADDRESS...]`. */

import { CAUTIOUS_RATE } from '@fourtwelve/real-cluster'
import type { Command } from 'commander'
import { readRate } from '../../inputs/run-options.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { cleanUp, type CleanupFlags } from './clean-up.ts'

const HELP = `
Examples:
  $ fourtwelve cleanup $NODE1 $NODE2 $NODE3
  $ fourtwelve cleanup $BALANCER --run fourtwelve-5d1c07a2be --yes

It reads VAULT_TOKEN, VAULT_NAMESPACE and the TLS variables of probe. Without a terminal and without --yes, it lists what it finds and removes nothing.

Without --run, it removes the data of a run only if the run's record on the cluster shows that the run has ended. It lists all other runs as kept, and leaves their data in place.

It finds a token only through the run's record. Any other token of a run expires by itself.

It exits with 0 if it finds nothing or removes all that it finds, with 1 if a removal is declined, fails or cannot be checked, and with 2 if only the kept runs remain.
`

export function addCleanupCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('cleanup')
    .description(
      'Lists the mounts, policies, entities, tokens and lockouts that a killed `run --against` has left on a real Vault or OpenBao, and asks whether to remove them.',
    )
    .argument('[address...]', 'every node, or a load balancer (default: VAULT_ADDR)')
    .option('--run <prefix>', 'remove only this run, even if it has no record or may still be running')
    .option('--yes', 'do not ask before removing')
    .option('--rate <n>', `the most requests a second to each address (default: ${CAUTIOUS_RATE})`, readRate)
    .addHelpText('after', HELP)
    .action(async (addresses: readonly string[], flags: CleanupFlags) => finish(await cleanUp(addresses, flags, io)))
}
