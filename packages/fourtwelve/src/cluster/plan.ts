/**
 * Validates the flags, files and ports of a live cluster before it starts, because a process that exits while its
 * threads load native code can crash.
 */

import { nodesOfTopology } from '@fourtwelve/runtime-contract'
import type { ServeConfig } from '@fourtwelve/scenario'
import {
  createDataDir,
  requireUnlockedDir,
  freePorts,
  wantedPorts,
  type Listening,
  chooseTls,
  type TlsFiles,
} from '@fourtwelve/test-cluster/preflight'
import type { Io } from '../terminal/io.ts'
import { checkServeFlags, CONTROL_PORT_OFFSET, derivedPort, readServeConfig, type ServeFlags } from './options.ts'

export interface ServePlan {
  readonly flags: ServeFlags
  readonly served: ServeConfig
  readonly listening: Listening
  /** The user's own certificate, or null. A self-signed one is created later, because that is slow. */
  readonly ownTls: TlsFiles | null
  /** The root token of a new cluster if the flags name none. Only `serve` sets it, from the environment. */
  readonly defaultRootToken?: string | undefined
}

/** Throws UserError for a flag, file, directory or port that cannot be used. */
export async function planServe(flags: ServeFlags, io: Io): Promise<ServePlan> {
  checkServeFlags(flags)
  const { host, port, dataDir, tlsCert, tlsKey } = flags
  const served = readServeConfig(flags, io.readText, (warning) => io.stderr.write(`${warning}\n`))
  const ownTls = tlsCert === undefined && tlsKey === undefined ? null : await chooseTls(flags, host, io.readText)
  if (dataDir !== undefined) {
    createDataDir(dataDir)
    requireUnlockedDir(dataDir)
  }
  const hasOnePort = flags.onePort === true
  const balancer = flags.balancer ?? (hasOnePort ? true : undefined)
  const listening: Listening = {
    host,
    hasOnePort,
    port: derivedPort(undefined, port, hasOnePort ? 1 : 0),
    controlPort: derivedPort(flags.controlPort, port, CONTROL_PORT_OFFSET),
    balancer:
      balancer === undefined
        ? null
        : {
            port: derivedPort(flags.balancerPort, port, hasOnePort ? 0 : -1),
            mode: balancer === true ? 'plain' : balancer,
          },
  }
  await freePorts(wantedPorts(listening, nodesOfTopology(served.topology)))
  return { flags, served, listening, ownTls }
}
