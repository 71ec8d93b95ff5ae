/**
 * The ready file and the line of `--json`: addresses and root token for programs.
 * Invariant: the file is written atomically, and only its owner can read it.
 */

import { createDir, replaceFile } from '@fourtwelve/files'
import type { RunningCluster } from '@fourtwelve/test-cluster'
import { systemError, UserError } from '@fourtwelve/text'
import { lstatSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'

/** Programs depend on these keys. */
export interface Ready {
  readonly version: 1
  readonly pid: number
  readonly cluster_id: string
  /** With performance replication: all clusters. `cluster_id` and `vault_addr` are those of the first. */
  readonly clusters?: readonly { readonly cluster: string; readonly cluster_id: string; readonly vault_addr: string }[]
  /**
   * The root token of all clusters. It is null with `--uninitialized`, or if only a data directory's hash of it is
   * known.
   */
  readonly root_token: string | null
  /** The unseal key, or null with `--uninitialized` and for a cluster from an existing data directory. */
  readonly unseal_key: string | null
  /** For VAULT_ADDR: the load balancer if there is one, otherwise the first active node. */
  readonly vault_addr: string
  readonly addresses: Readonly<Record<string, string>>
  readonly control: string
  readonly balancer: string | null
  /** File with the CA certificate (PEM). Null without TLS. */
  readonly ca_file: string | null
}

export function toReady(
  { cluster, active, addresses, vaultAddress, controlAddress, balancerAddress, rootToken }: RunningCluster,
  caFile: string | null,
): Ready {
  const clusters = cluster.clusters.map(({ name, cluster: id }, at) => ({
    cluster: name,
    cluster_id: id,
    vault_addr: at === 0 ? vaultAddress : (addresses[active[at] ?? active[0]] ?? ''),
  }))
  return {
    version: 1,
    pid: process.pid,
    cluster_id: cluster.id,
    ...(clusters.length === 1 ? {} : { clusters }),
    root_token: rootToken(),
    unseal_key: cluster.unsealKey,
    vault_addr: vaultAddress,
    addresses,
    control: controlAddress,
    balancer: balancerAddress,
    ca_file: caFile,
  }
}

export function writeReadyFile(path: string, ready: Ready): void {
  const problem = createDir(dirname(path), 0o777)
  if (problem !== null) throw new UserError(`--ready-file ${path} cannot be written: ${dirname(path)} ${problem}`)
  try {
    // `replaceFile` follows a link and keeps the owner, and either could give the root token to another user.
    const earlier = lstatSync(path, { throwIfNoEntry: false })
    if (earlier?.isSymbolicLink() === true || earlier?.uid !== (process.getuid?.() ?? 0)) rmSync(path, { force: true })
    replaceFile(path, `${JSON.stringify(ready, null, 2)}\n`, 0o600)
  } catch (error) {
    throw new UserError(`--ready-file ${path} cannot be written: ${systemError(error)}`)
  }
}
