/**
 * Additional claims of an identity token, as a template of a JSON object (docs/vault/system.md#identity-tokens):
 * `{"groups": {{identity.entity.groups.names}}}`. Each template becomes a value in JSON.
 */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { goQuote, parseSeconds, type Result } from '@fourtwelve/vault-sdk/formats'
import type { Alias, Entity } from '../../records/entity.ts'
import type { Group } from '../../records/group.ts'

export interface TokenSubject {
  readonly entity: Pick<Entity, 'id' | 'name' | 'metadata' | 'aliases'>
  readonly groups: readonly Pick<Group, 'id' | 'name'>[]
  /** The Unix time in seconds. */
  readonly now: number
}

/** An empty subject, with which a template is validated before it is stored. */
export const NOBODY: TokenSubject = { entity: { id: '', name: '', metadata: null, aliases: [] }, groups: [], now: 0 }

export function claimsFrom(template: string, subject: TokenSubject): Result<JsonObject> {
  if (template === '') return { value: {} }
  const [start = '', ...pieces] = template.split('{{')
  let text = start
  for (const piece of pieces) {
    const [selector = '', rest, ...more] = piece.split('}}')
    if (rest === undefined || more.length > 0)
      return { error: 'error parsing template: unbalanced templating characters' }
    const value = valueOf(selector.trim(), subject)
    if (value === undefined)
      return { error: 'error parsing template: no value could be found for one of the template directives' }
    text += JSON.stringify(value) + rest
  }
  try {
    const claims = JSON.parse(text) as JsonValue
    return isJsonObject(claims) ? { value: claims } : { error: 'error parsing template JSON: it is not an object' }
  } catch {
    // The message of `JSON.parse` is not used, because it differs between Node.js and browsers.
    const why = isUnclosed(text) ? 'unexpected end of JSON input' : `invalid JSON: ${goQuote(text)}`
    return { error: `error parsing template JSON: ${why}` }
  }
}

const isUnclosed = (json: string): boolean => json.split('{').length > json.split('}').length

const ENTITY = 'identity.entity.'
const ALIAS = /^aliases\.([^.]+)\.(.+)$/
const TIME = /^time\.now(?:\.(plus|minus)\.(.+))?$/

function valueOf(selector: string, { entity, groups, now }: TokenSubject): JsonValue | undefined {
  const time = TIME.exec(selector)
  if (time !== null) return timeFrom(now, time[1], time[2])
  if (!selector.startsWith(ENTITY)) return undefined
  const field = selector.slice(ENTITY.length)
  if (field === 'groups.names') return groups.map(({ name }) => name)
  if (field === 'groups.ids') return groups.map(({ id }) => id)
  const [, accessor, rest] = ALIAS.exec(field) ?? []
  if (accessor === undefined || rest === undefined) return fieldOf(field, entity)
  return fieldOf(rest, entity.aliases.find(({ mountAccessor }) => mountAccessor === accessor) ?? NO_ALIAS)
}

const NO_ALIAS: Named = { id: '', name: '', metadata: null }

type Named = Pick<Alias, 'id' | 'name' | 'metadata'> & Partial<Pick<Alias, 'customMetadata'>>

/**
 * Returns a field of an entity or alias. Missing metadata gives an empty value, and an unknown field gives undefined.
 */
function fieldOf(field: string, holder: Named): JsonValue | undefined {
  if (field === 'id' || field === 'name') return holder[field]
  const [map = '', ...key] = field.split('.')
  if (map !== 'metadata' && map !== 'custom_metadata') return undefined
  const metadata = (map === 'metadata' ? holder.metadata : holder.customMetadata) ?? {}
  return key.length === 0 ? metadata : (new Map(Object.entries(metadata)).get(key.join('.')) ?? '')
}

function timeFrom(now: number, operator: string | undefined, duration = '0'): number | undefined {
  const read = parseSeconds(duration)
  if ('error' in read || read.value === undefined) return undefined
  return operator === 'minus' ? now - read.value : now + read.value
}
