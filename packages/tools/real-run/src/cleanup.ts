/** Finds and removes what killed runs of `run --against` have left on a real cluster. */

import { DIALECTS } from '@fourtwelve/protocol'
import { readCredentials, type Environment } from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import type { Connection } from './remote/connect.ts'
import { Inventory, type Remains } from './remote/inventory.ts'
import { findLeftovers, type Leftovers } from './remote/leftovers.ts'
import { Operator } from './remote/operator.ts'
import { QUOTA_WAIT_MS_MAX, removeInRounds, type Ask } from './remote/removal.ts'

/** `cleanup` removes and lists again at most this many times, because a run in progress keeps creating things. */
const PASSES_MAX = 3

export interface LeftRun {
  readonly prefix: string
  /**
   * The time by which the run must have ended, according to the record in its policy. It is null if there is no record,
   * in which case the run may still be going, or the prefix may not belong to a run at all.
   */
  readonly endsBy: Date | null
  /** Whether the run's record shows that the run has ended, so that its leftovers are safe to remove. */
  readonly hasEnded: boolean
  /** The reason why the run's token is left to expire instead of being revoked, or null if there is no such reason. */
  readonly tokenDoubt: string | null
  /** The tokens, mounts, policies and other objects of the run that were found on the cluster. */
  readonly found: readonly Remains[]
}

export interface Cleanup {
  readonly runs: readonly LeftRun[]
  /**
   * Removes the leftovers of the runs with these prefixes. Returns null if a new listing shows that nothing is left,
   * and otherwise an error message.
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
  let chosen: readonly Inventory[] = []
  // Each round tries all runs, so that failures in one run do not delay the others.
  const removeOnce = async (ask: Ask): Promise<void> => {
    for (const inventory of chosen) await inventory.removeOnce(ask)
  }
  return {
    runs: leftovers.map((left) => ({
      prefix: left.prefix,
      endsBy: left.endsBy,
      hasEnded: left.endsBy !== null && left.endsBy <= new Date(),
      tokenDoubt: left.tokenDoubt,
      found: new Inventory().adopt(left).listRemains(program),
    })),
    async remove(prefixes) {
      const choose = (all: readonly Leftovers[]): readonly Inventory[] =>
        all.filter(({ prefix }) => prefixes.includes(prefix)).map((left) => new Inventory().adopt(left))
      chosen = choose(leftovers)
      for (let pass = 0; pass < PASSES_MAX && chosen.length > 0; pass += 1) {
        const failure = await removeInRounds(operator, removeOnce)
        if (failure !== null) return failure
        // A late write, or a run that is still going, may have created something since the last listing.
        try {
          chosen = choose(await findLeftovers(operator, signal, QUOTA_WAIT_MS_MAX))
        } catch (error) {
          if (error instanceof UserError) return error.message
          throw error
        }
      }
      return chosen.length === 0 ? null : 'new things keep appearing, so the run may still be going'
    },
    listRemains: () => chosen.flatMap((inventory) => inventory.listRemains(program)),
  }
}
