/**
 * Manages the real servers of one `grade` command, in a temporary directory. The main server has the current data.
 * Further servers run on older copies of its storage, and supply the stale responses of lagging standbys.
 */

import { UserError } from '@fourtwelve/text'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createPrivateDirectory } from '../watchdog.ts'
import { emptyMounts, listOutsideLeases, listOutsideMounts, revokeOutsideLeases } from './outside-systems.ts'
import { readText } from './server-api.ts'
import {
  orStop,
  startServer,
  unseal,
  waitForLeaderCleanup,
  type ServerProcess,
  type ServerSetup,
} from './server-process.ts'

export interface Servers {
  readonly clusterId: string
  /** The grader's own root token. The client does not know this token, and so cannot revoke it. */
  readonly ownToken: string
  readonly current: ServerProcess
  /** Saves the current state as the one that `reset` returns to. */
  keep(): Promise<void>
  reset(): Promise<void>
  copy(): Promise<OldState>
  stop(): Promise<void>
}

/** A copy of the main server's storage at one moment, from which a lagging standby's responses are served. */
export interface OldState {
  /**
   * Returns the server that runs on this copy, and starts it on the first call. Returns null if the copy cannot serve
   * `path`, because the data and leases of engines that change outside systems are removed from it.
   */
  findServer(path: string): Promise<ServerProcess | null>
  /** Stops the server that runs on this copy and discards its writes. The next server starts from the original copy. */
  revert(): Promise<void>
  discard(): Promise<void>
}

export async function startServers(
  setup: ServerSetup,
  rootToken: string,
  warn: (warning: string) => void,
): Promise<Servers> {
  const [directory, removeDirectory] = createPrivateDirectory('fourtwelve-real-server-')
  const [storage, kept] = [join(directory, 'current'), join(directory, 'kept')]
  let [key, ownToken, clusterId, copies] = ['', '', '', 0]
  let keptLeases: readonly string[] = []
  let current = await startServer(setup, storage)
  await orStop(current, async () => {
    const { api } = current
    const secrets = await api.ask('PUT', 'sys/init', null, { secret_shares: 1, secret_threshold: 1 })
    key = readText(secrets, 'keys')
    ownToken = readText(secrets, 'root_token')
    await unseal(current, key)
    clusterId = readText(await api.ask('GET', 'sys/health'), 'cluster_id')
    await api.ask('PUT', 'auth/token/create-orphan', ownToken, { id: rootToken }).catch((error: Error) => {
      throw new UserError(`${setup.program.name} refuses this --root-token, so choose another: ${error.message}`)
    })
    await api.ask('PUT', 'sys/mounts/secret', ownToken, { type: 'kv', options: { version: '2' } })
    // Wait for the new KV version 2 mount, which rejects requests until it has upgraded its storage.
    await current.waitFor(() => api.ask('GET', 'secret/config', ownToken).then(() => true))
  })

  async function startFrom(source: string, target: string, prepare?: () => Promise<void>): Promise<ServerProcess> {
    remove(target)
    cpSync(source, target, { recursive: true })
    await prepare?.()
    const server = await startServer(setup, target)
    return orStop(server, async () => {
      await unseal(server, key)
      if (!setup.program.isCommunity) await waitForLeaderCleanup(server)
    })
  }

  let isRunning = true
  async function stopCurrent(keptAlive: readonly string[]): Promise<void> {
    if (!isRunning)
      return keptLeases.forEach((id) => warn(`the lease ${id} was not revoked, because no server is running`))
    isRunning = false
    if (setup.allowsOutsideSystems) await revokeOutsideLeases(current.api, ownToken, keptAlive, warn)
    await current.stop()
  }

  return {
    clusterId,
    ownToken,
    get current() {
      return current
    },
    async keep() {
      keptLeases = await listOutsideLeases(current.api, ownToken)
      remove(kept)
      current.copyStorage(kept)
    },
    async reset() {
      await stopCurrent(keptLeases)
      current = await startFrom(kept, storage)
      isRunning = true
    },
    async copy() {
      const [copy, used] = [join(directory, `copy-${++copies}`), join(directory, `second-${copies}`)]
      const outside = setup.allowsOutsideSystems ? await listOutsideMounts(current.api, ownToken) : []
      current.copyStorage(copy)
      let second: ServerProcess | null = null
      const prepare = outside.length === 0 ? undefined : () => emptyMounts(setup, used, key, outside)
      async function revert(): Promise<void> {
        await second?.stop()
        second = null
      }
      return {
        async findServer(path) {
          const isLeftOut = outside.length > 0 && path.startsWith('sys/leases/')
          if (isLeftOut || outside.some((mount) => path.startsWith(mount.path))) return null
          return (second ??= await startFrom(copy, used, prepare))
        },
        revert,
        discard: () => revert().then(() => [copy, used].forEach(remove)),
      }
    },
    stop: () => stopCurrent([]).finally(removeDirectory),
  }
}

const remove = (path: string): void => rmSync(path, { recursive: true, force: true })
