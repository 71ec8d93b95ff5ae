/** Reads which resources a Terraform state has. */

import { isJsonObject } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { SavedEntry } from './file-snapshot.ts'

/**
 * Matches the Terraform resource types that exist only in Vault or in the state file, so changing them affects no real
 * infrastructure.
 */
const HARMLESS_TYPE = /^(?:vault|terraform|random|null|time|tls)_/

/**
 * Lists the resources in a Terraform state that are real infrastructure outside Vault, such as `aws_db_instance.main`.
 */
export function listOutsideResources(entry: SavedEntry | undefined): readonly string[] {
  const state = typeof entry === 'object' ? tryJson(entry.bytes.toString()) : undefined
  const resources = state !== undefined && isJsonObject(state) ? state['resources'] : null
  return (Array.isArray(resources) ? resources : []).filter(isJsonObject).flatMap(({ mode, type, name }) => {
    const isOutside = mode === 'managed' && typeof type === 'string' && !HARMLESS_TYPE.test(type)
    return isOutside && typeof name === 'string' ? [`${type}.${name}`] : []
  })
}
