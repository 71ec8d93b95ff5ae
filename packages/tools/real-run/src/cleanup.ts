/** Finds and removes what killed runs of `run --against` have left on a real cluster. */

import { DIALECTS } from '@fourtwelve/protocol'
import { readCredentials, type Environment } from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import type { Connection } from './remote/connect.ts'
import { Inventory, type Remains } from './remote/inventory.ts'
import { findLeftovers } from './remote/leftovers.ts'
import { Operator } from './remote/operator.ts'
import { removeInRounds } from './remote/removal.ts'

export interface LeftRun {
  readonly prefix: string
  /**
   * The time by which the run must have ended, according to the record in its policy. It is null if there is no record,
   * in which case the run may still be going, or the prefix may not belong to a run at all.
   */
  readonly endsBy: Date | null
  /** Whether the run's record shows that the run has ended, so that its leftovers are safe to remove. */
  readonly hasEnded: boolean
  /**
   * The reason why the token in the run's record will not be revoked and is left to expire, or null if there is no such
   * reason.
   */
  readonly tokenDoubt: string | null
  /** The tokens, mounts, policies and other objects of the run that were found on the cluster. */
  readonly found: readonly Remains[]
}

export interface Cleanup {
  readonly runs: readonly LeftRun[]
  /**
   * Removes the leftovers of the runs with these prefixes. Returns an error message if something could not be removed,
   * and otherwise null. The promise never rejects.
   */
  remove(prefixes: readonly string[]): Promise<string | null>
  /** Lists what is still on the cluster from the runs that were passed to `remove`. */
  listRemains(): readonly Remains[]
}

/**
 * Finds the leftovers of all runs without changing anything on the cluster, and returns an object that can remove them.
 * Throws UserError if there is no token, or the cluster cannot be read.
 */
export async function prepareCleanup(connection: Connection, env: Environment, signal: AbortSignal): Promise<Cleanup> {
  const { program, variablePrefix } = DIALECTS[connection.server.product]
  const user = readCredentials(env, connection.server.product)
  if (user === null) throw new UserError(`cleanup needs a token: set ${variablePrefix}_TOKEN, or log in`)
  const operator = new Operator(connection, user)
  const leftovers = await findLeftovers(operator, signal)
  const chosen: Inventory[] = []
  return {
    runs: leftovers.map((left) => ({
      prefix: left.prefix,
      endsBy: left.endsBy,
      hasEnded: left.endsBy !== null && left.endsBy <= new Date(),
      tokenDoubt: left.tokenDoubt,
      found: new Inventory().adopt(left).listRemains(program),
    })),
    remove(prefixes) {
      for (const left of leftovers) if (prefixes.includes(left.prefix)) chosen.push(new Inventory().adopt(left))
      // Each round tries all runs, so that failures in one run do not delay the others.
      return removeInRounds(operator, async (ask) => {
        for (const inventory of chosen) await inventory.removeOnce(ask)
      })
    },
    listRemains: () => chosen.flatMap((inventory) => inventory.listRemains(program)),
  }
}
