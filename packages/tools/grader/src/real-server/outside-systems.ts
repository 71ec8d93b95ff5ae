/**
 * Handles the secrets engines that change systems outside the real server, such as a database or a cloud account.
 * Resetting or copying the server's storage does not undo or copy those changes.
 */

import { isJsonObject } from '@fourtwelve/protocol'
import { fieldOf } from '../gateway/exchanges.ts'
import { readText, type ServerApi } from './server-api.ts'
import { startServer, type ServerSetup } from './server-process.ts'

export interface OutsideMount {
  /** The path of the mount, with a trailing slash. */
  readonly path: string
  readonly uuid: string
}

/**
 * Matches the engine types that keep all their state in the server's storage. Any other type, including an unknown one,
 * is assumed to change outside systems.
 */
const SELF_CONTAINED = /^(?:kv(?:-v[12])?|generic|pki|ssh|totp|transit|cubbyhole|identity|system)$/

export const changesOutsideSystems = (type: string): boolean => !SELF_CONTAINED.test(type)

export async function listOutsideMounts(api: ServerApi, token: string): Promise<readonly OutsideMount[]> {
  const mounts = fieldOf(await api.ask('GET', 'sys/mounts', token), 'data')
  return Object.entries(isJsonObject(mounts) ? mounts : {}).flatMap(([path, mount]) =>
    changesOutsideSystems(readText(mount, 'type')) ? [{ path, uuid: readText(mount, 'uuid') }] : [],
  )
}

export async function listOutsideLeases(api: ServerApi, token: string): Promise<readonly string[]> {
  const mounts = await listOutsideMounts(api, token)
  return (await Promise.all(mounts.map(({ path }) => api.listAll('sys/leases/lookup/', path, token)))).flat()
}

/**
 * Revokes the leases of all engines that change outside systems, except for the leases in `kept`. If a revocation
 * fails, it warns with the lease's ID and continues. The user must then remove those credentials, because the server's
 * record of the lease is about to be deleted.
 */
export async function revokeOutsideLeases(
  api: ServerApi,
  token: string,
  kept: readonly string[],
  warn: (warning: string) => void,
): Promise<void> {
  const warnOf = (what: string, error: unknown): void =>
    warn(
      `${what} not revoked, so remove the credentials yourself: ${error instanceof Error ? error.message : String(error)}`,
    )
  const leases = await listOutsideLeases(api, token).catch((error: unknown) => warnOf('the leases were', error))
  for (const id of leases ?? []) {
    if (kept.includes(id)) continue
    const revoked = api.ask('PUT', 'sys/leases/revoke', token, { lease_id: id, sync: true })
    await revoked.catch((error: unknown) => warnOf(`the lease ${id} was`, error))
  }
}

/**
 * Deletes the leases and the data of `mounts` from a storage directory, using a server in recovery mode. A server that
 * is later started on this storage cannot touch the outside systems: it has nothing to revoke or rotate, and no
 * credentials.
 */
export async function emptyMounts(
  setup: ServerSetup,
  storage: string,
  key: string,
  mounts: readonly OutsideMount[],
): Promise<void> {
  const server = await startServer(setup, storage, true)
  try {
    const token = await generateRecoveryToken(server.api, key)
    await server.waitFor(() => server.api.ask('GET', 'sys/raw/core/?list=true', token).then(() => true))
    for (const prefix of mounts.flatMap(({ path, uuid }) => [`sys/expire/id/${path}`, `logical/${uuid}/`]))
      for (const name of await server.api.listAll('sys/raw/', prefix, token))
        await server.api.ask('DELETE', `sys/raw/${encodeURI(name)}`, token)
  } finally {
    await server.stop()
  }
}

async function generateRecoveryToken(api: ServerApi, key: string): Promise<string> {
  const attempt = await api.ask('PUT', 'sys/generate-recovery-token/attempt', null, {})
  const done = await api.ask('PUT', 'sys/generate-recovery-token/update', null, {
    key,
    nonce: fieldOf(attempt, 'nonce'),
  })
  const pad = Buffer.from(readText(attempt, 'otp'))
  const encoded = Buffer.from(readText(done, 'encoded_token'), 'base64')
  return String.fromCharCode(...encoded.map((byte, at) => byte ^ (pad[at] ?? 0)))
}
