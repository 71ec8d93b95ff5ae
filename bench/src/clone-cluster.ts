/**
 * Starts clusters with the `fourtwelve` command of this repository, unless a benchmark passes the `bin` of an installed
 * version.
 */

import {
  startClusterProcess,
  type ClusterProcessOptions,
  type ClusterProcess,
} from '@fourtwelve/benchmark/servers/cluster-process'
import { fileURLToPath } from 'node:url'

export const BIN: string = fileURLToPath(new URL('../../packages/fourtwelve/bin/fourtwelve.js', import.meta.url))

export const startCluster = (
  options: Omit<ClusterProcessOptions, 'bin'> & { readonly bin?: string },
): Promise<ClusterProcess> => startClusterProcess({ bin: BIN, ...options })
