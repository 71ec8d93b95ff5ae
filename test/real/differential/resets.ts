/** Undoes what a sequence changed for the whole server, so that each sequence can be played alone. */

import type { JsonObject } from '@fourtwelve/protocol'
import { step } from './areas/area.ts'
import { MOUNT as DATABASE_MOUNT } from './areas/database.ts'
import { fillRequest, type Saved, type Sequence, type Step } from './sequence.ts'
import type { Server } from './server.ts'

const DEFAULTS: Readonly<Record<string, JsonObject>> = {
  'secret/config': { max_versions: 0, cas_required: false, delete_version_after: 0 },
  'identity/oidc/config': { issuer: '' },
  'sys/rotate/config': { max_operations: 3_865_470_566, interval: 0, enabled: true },
  'sys/quotas/config': {},
}

const DELETED =
  /^(?:sys\/(?:audit\/|quotas\/rate-limit\/|config\/auditing\/|generate-root\/attempt|rekey\/init)|identity\/oidc\/(?:role|key)\/[^/]+$)/

interface LockedUsers {
  data?: { by_namespace?: { mount_accessors: { mount_accessor: string; alias_identifiers: string[] | null }[] }[] }
}

export async function resetServer(server: Server, sequence: Sequence, saved: Saved): Promise<void> {
  const hasLogin = sequence.some(({ request }) => request.path.includes('/login'))
  const send = ({ request }: Step) => server.send(fillRequest(request, saved) ?? request)
  for (const reset of listResets(sequence)) await send(reset)
  if (!hasLogin) return
  const { body } = await send(step('GET', 'sys/locked-users'))
  for (const unlock of listUnlocks(body as LockedUsers)) await send(unlock)
}

/** Each server drops an expired lock from `sys/locked-users` at another time, so no lock may stay that long. */
const listUnlocks = ({ data }: LockedUsers): Sequence =>
  (data?.by_namespace ?? [])
    .flatMap(({ mount_accessors: mounts }) => mounts)
    .flatMap(({ mount_accessor: accessor, alias_identifiers: names }) =>
      (names ?? []).map((name) => step('POST', `sys/locked-users/${accessor}/unlock/${encodeURIComponent(name)}`, {})),
    )

function listResets(sequence: Sequence): Sequence {
  const written = new Set(
    sequence.filter(({ request }) => request.method === 'POST').map(({ request }) => request.path),
  )
  // In this order, the role of an identity token goes before its key.
  return [...written]
    .sort((a, b) => b.localeCompare(a))
    .flatMap((path) => {
      if (DELETED.test(path)) return [step('DELETE', path)]
      // Vault lists a lease as irrevocable some time after it has expired, if its database connection was deleted.
      if (path === `sys/mounts/${DATABASE_MOUNT}`)
        return [step('POST', `sys/leases/revoke-force/${DATABASE_MOUNT}`, {})]
      return path in DEFAULTS ? [step('POST', path, DEFAULTS[path])] : []
    })
}
