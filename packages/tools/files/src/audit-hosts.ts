/** Finds the host that a log shipper has added to an audit entry. No field of the entry itself names its node. */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'

/**
 * The patterns for keys that may name the host, in order of preference. The keys for a pod come first, because several
 * nodes may run on one machine.
 */
const HOST_KEYS = [
  /^(?:k8s\.|kubernetes\.)?pod(?:[._]?name)?$/i,
  /^(?:_?host(?:\.?name)?|_sourceHost|computer|instance(?:_id)?|log_?stream(?:_?name)?)$/i,
]
/** Matches the keys of the objects in which log platforms keep their labels. */
const LABELS_KEY = /^(?:kubernetes|resource|labels|attributes|fields|stream|@?metadata)$/i
const LABELS_DEPTH_MAX = 3

/**
 * Matches the host name in the line prefixes of `kubectl logs --prefix`, `docker compose logs`, and syslog or
 * journalctl.
 */
const HOST_IN_PREFIX = /^\[pod\/([^/\]]+)|^([\w.-]+) +\| |\d\d:\d\d:\d\d\S* ([\w.-]+) (?:vault|bao|openbao)\b/

export function findHostInPrefix(prefix: string): string | undefined {
  const [, pod, container, machine] = HOST_IN_PREFIX.exec(prefix) ?? []
  return pod ?? container ?? machine
}

export function findHostInLabels(labels: JsonObject): string | undefined {
  for (const pattern of HOST_KEYS) {
    const host = findLabel(labels, pattern, 0)
    if (host !== undefined) return host
  }
  return undefined
}

function findLabel(labels: JsonObject, pattern: RegExp, depth: number): string | undefined {
  for (const [key, value] of Object.entries(labels)) {
    if (pattern.test(key)) {
      const name = isJsonObject(value) ? value['name'] : value
      if (typeof name === 'string' && name !== '') return name
    } else if (depth < LABELS_DEPTH_MAX && isJsonObject(value) && LABELS_KEY.test(key)) {
      const inner = findLabel(value, pattern, depth + 1)
      if (inner !== undefined) return inner
    }
  }
  return undefined
}
