/** A real OpenBao with raft storage, the same as that of Vault. It needs `bao` in PATH, or BAO. */

import type { Server } from './load.ts'
import { addStandby, startLeader, versionOf, type Leader } from './raft-node.ts'

const binary = process.env['BAO'] ?? 'bao'

export const hasOpenBao = (): boolean => versionOf(binary) !== null

export interface Nodes {
  readonly active: Server
  readonly standby: Server
}

/** Resolves when it serves requests. */
export const startOpenBao = (): Promise<Leader> => startLeader(binary)

/** Starts an active node, and two standbys that serve reads from their own state. `settings` are for the last. */
export async function startOpenBaoCluster(
  settings: object = {},
): Promise<Nodes & { readonly addresses: readonly string[] }> {
  const active = await startOpenBao()
  const standby = await addStandby(binary, 'n1', active)
  const second = await addStandby(binary, 'n2', active, settings)
  return { active, standby, addresses: [active.address, standby.address, second.address] }
}
