/** Reads which resources a Terraform state has, and which of them exist outside Vault. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { SavedEntry } from './file-snapshot.ts'
import { listFields, listStrings } from './terraform-backend.ts'

/** The addresses have no instance keys, because the dependencies in a state have none. */
export interface Resource {
  readonly address: string
  /** The direct and indirect dependencies. */
  readonly dependencies: readonly string[]
}

/** Matches the addresses of modules, data sources, and resources that exist only in Vault or in the state file. */
const HARMLESS =
  /^(?:module\.[^.]+\.)*(?:module\.[^.]+$|(?:data|ephemeral)\.|(?:vault|terraform|random|null|time|tls)_)/

/** Returns whether an address names real infrastructure outside Vault, such as `aws_db_instance.main`. */
export const isOutside = (address: string): boolean => !HARMLESS.test(address)

/** Returns whether a resource has one of the types that exist to run provisioners. */
export const isForProvisioners = (address: string): boolean =>
  /^(?:module\.[^.]+\.)*(?:null_resource|terraform_data)\./.test(address)

export const removeKeys = (address: string): string => address.replaceAll(/\[(?:"(?:\\.|[^"\\])*"|[^\]])*\]/g, '')

/**
 * Returns the resources of a state, and the ID that all its versions share. `resources` is null for a JSON file whose
 * resources cannot be read, such as an encrypted state.
 */
export function readState(entry: SavedEntry | undefined): { lineage: string; resources: readonly Resource[] | null } {
  const text = typeof entry === 'object' ? entry.bytes.toString() : ''
  const state = tryJson(text)
  const lineage = listStrings(state, 'lineage').join()
  const resources = state !== undefined && isJsonObject(state) ? state['resources'] : null
  if (!Array.isArray(resources)) return { lineage, resources: /^\s*\{/.test(text) ? null : [] }
  return { lineage, resources: resources.map(toResource) }
}

function toResource(resource: JsonValue): Resource {
  const read = (name: string): readonly string[] => listStrings(resource, name)
  const prefix = [...read('module'), ...read('mode').filter((mode) => mode !== 'managed')]
  return {
    address: removeKeys([...prefix, ...read('type'), ...read('name')].join('.')),
    dependencies: listFields(resource, 'instances').flatMap((instance) => listStrings(instance, 'dependencies')),
  }
}
