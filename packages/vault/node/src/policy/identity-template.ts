/**
 * Templates in the paths of policies: `{{identity.entity.id}}` and similar
 * (https://developer.hashicorp.com/vault/docs/concepts/policies).
 */

/** The fields of an entity that templates can name. */
export interface PolicyEntity {
  readonly id: string
  readonly name: string
  readonly metadata: Readonly<Record<string, string>> | null
  readonly aliases?: readonly PolicyAlias[]
  readonly groups?: readonly Named[]
}

type Texts = Readonly<Record<string, string>> | null

interface Named {
  readonly id: string
  readonly name: string
  readonly metadata?: Texts
  /** Only aliases have custom metadata. */
  readonly customMetadata?: Texts
}

interface PolicyAlias extends Named {
  /** The accessor of the auth mount, such as `auth_userpass_1a2b3c4d`. */
  readonly accessor: string
}

export const isBalancedTemplate = (path: string): boolean => pieces(path) !== null

/** Returns null if a template is malformed or has no value for the entity. */
export function fillTemplate(path: string, entity: PolicyEntity | null): string | null {
  if (!path.includes('{{')) return path
  const parts = pieces(path)
  if (parts === null) return null
  let filled = parts.start
  for (const { selector, rest } of parts.templates) {
    const value = entity === null ? null : entityValue(selector.trim(), entity)
    if (value === null) return null
    filled += value + rest
  }
  return filled
}

interface TemplatePieces {
  readonly start: string
  readonly templates: readonly { readonly selector: string; readonly rest: string }[]
}

function pieces(path: string): TemplatePieces | null {
  const [start = '', ...opened] = path.split('{{')
  if (start.includes('}}')) return null
  const templates = opened.map((piece) => piece.split('}}'))
  if (templates.some((parts) => parts.length !== 2)) return null
  return { start, templates: templates.map(([selector = '', rest = '']) => ({ selector, rest })) }
}

const ENTITY = 'identity.entity.'
const ALIASES = 'aliases.'

const GROUP_SELECTOR = /^identity\.groups\.(?<by>ids|names)\.(?<which>.+?)\.(?<field>id|name|metadata\..+)$/

/** Resolves a template that selects one of the entity's groups by `ids.<id>` or `names.<name>`. */
function groupValue(selector: string, { groups = [] }: PolicyEntity): string | null {
  const { by, which, field = '' } = GROUP_SELECTOR.exec(selector)?.groups ?? {}
  const group = groups.find(({ id, name }) => (by === 'ids' ? id : name) === which)
  return group === undefined ? null : fieldValue(field, group)
}

function entityValue(selector: string, entity: PolicyEntity): string | null {
  if (!selector.startsWith(ENTITY)) return groupValue(selector, entity)
  const field = selector.slice(ENTITY.length)
  if (!field.startsWith(ALIASES)) return fieldValue(field, entity)
  const dot = field.indexOf('.', ALIASES.length)
  if (dot < 0) return null
  const accessor = field.slice(ALIASES.length, dot)
  const alias = entity.aliases?.find((candidate) => candidate.accessor === accessor)
  return alias === undefined ? null : fieldValue(field.slice(dot + 1), alias)
}

const METADATA_FIELD = /^(?<custom>custom_)?metadata\.(?<key>.*)$/s

function fieldValue(field: string, holder: Named): string | null {
  if (field === 'id') return holder.id === '' ? null : holder.id
  if (field === 'name') return holder.name === '' ? null : holder.name
  const { custom, key } = METADATA_FIELD.exec(field)?.groups ?? {}
  if (key === undefined) return null
  const metadata = (custom === undefined ? holder.metadata : holder.customMetadata) ?? {}
  return Object.hasOwn(metadata, key) ? (metadata[key] ?? null) : null
}
