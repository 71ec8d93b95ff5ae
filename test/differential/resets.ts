/** Undoes what a sequence changed for the whole server, so that each sequence can be played alone. */

import type { JsonObject } from '@fourtwelve/protocol'
import { step } from './areas/area.ts'
import type { Sequence } from './sequence.ts'

const DEFAULTS: Readonly<Record<string, JsonObject>> = {
  'secret/config': { max_versions: 0, cas_required: false, delete_version_after: 0 },
  'identity/oidc/config': { issuer: '' },
  'sys/rotate/config': { max_operations: 3_865_470_566, interval: 0, enabled: true },
  'sys/quotas/config': {},
}

const DELETED =
  /^(?:sys\/(?:audit\/|quotas\/rate-limit\/|config\/auditing\/|generate-root\/attempt|rekey\/init)|identity\/oidc\/(?:role|key)\/[^/]+$)/

export function resetsOf(sequence: Sequence): Sequence {
  const written = new Set(
    sequence.filter(({ request }) => request.method === 'POST').map(({ request }) => request.path),
  )
  // In this order, the role of an identity token goes before its key.
  return [...written]
    .sort((a, b) => b.localeCompare(a))
    .flatMap((path) => {
      if (DELETED.test(path)) return [step('DELETE', path)]
      return path in DEFAULTS ? [step('POST', path, DEFAULTS[path])] : []
    })
}
