/** Decides which node gets a request, from the trial's choice and the address that the client used. */

import type { NodeId } from '@fourtwelve/protocol'
import type { Arrival } from './exchanges.ts'
import type { Stage } from './stage.ts'

/**
 * `chosen` is the node that the trial wants, if any, and `balance` finds the default one for VAULT_ADDR.
 *
 * A request to the active node's address never reaches a standby,
 * and one to a crashed node's address reaches no other node. The address of a standby counts like VAULT_ADDR, except
 * for a status request, because the trial decides when a standby lags.
 */
export async function chooseNode(
  stage: Stage,
  { addressee, kind }: Arrival,
  chosen: NodeId | undefined,
  balance: () => Promise<NodeId>,
): Promise<NodeId> {
  if (addressee === null) return chosen ?? balance()
  if (kind === 'status' || !(await stage.isRunning(addressee))) return addressee
  // During an election, the node responds by itself. The former active node would redirect the client there again.
  const active = (await stage.findActive()) ?? addressee
  return chosen === undefined || (addressee === active && stage.standbys.includes(chosen)) ? active : chosen
}
