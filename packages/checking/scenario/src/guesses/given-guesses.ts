/** Corrects guesses in `given`. No advice quotes a secret or a password, because errors end up in the logs of CI. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { VALID_KEY } from '../model/kv-keys.ts'
import { formatValue } from '../problems/format-value.ts'
import { advise, write, type Correction, type Mapping } from './draft.ts'
import { correctMounts } from './mount-guesses.ts'
import { isList, isText, pick } from './values.ts'

export function correctGiven(given: Mapping): void {
  given.rename(['roles', 'approle', 'app_roles'], 'approles')
  given.rename(['userpass'], 'users')
  given.rename(['kv'], 'secrets')
  for (const key of ['approles', 'users', 'policies', 'secrets']) given.correctValue(key, mapByName)
  correctMounts(given)
  given.correctKeys(['tokens'], () =>
    advise(
      'create a token in `requests`, as in { post: auth/token/create, body: { policies: [POLICY] }, save: { NAME: auth.client_token } }',
    ),
  )
  const [secrets, policies] = [given.child('secrets'), given.child('policies')]
  if (secrets !== undefined) correctSecrets(secrets)
  for (const name of Object.keys(policies?.value ?? {})) policies?.correctValue(name, writePolicy)
  const [roles, users] = [given.child('approles'), given.child('users')]
  for (const name of Object.keys(roles?.value ?? {}))
    roles?.correctValue(name, (value) =>
      isJsonObject(value) ? undefined : write({ [name]: value === null ? {} : { token_policies: [value].flat() } }),
    )
  for (const name of Object.keys(users?.value ?? {}))
    users?.correctValue(name, (password) =>
      isText(password)
        ? { entries: { [name]: { password } }, advice: `write \`${formatValue(name)}: { password: ... }\`` }
        : undefined,
    )
  for (const account of [...given.children('approles'), ...given.children('users')]) {
    const hasPolicies = account.has('policies') || account.has('token_policies')
    if (!hasPolicies) account.correctKeys(['policy'], (value) => write({ token_policies: [value].flat() }))
    account.correctValue('policies', (value) => (isText(value) ? write({ policies: [value] }) : undefined))
    for (const key of ['ttl', 'max_ttl', 'period', 'num_uses', 'type']) account.rename([key], `token_${key}`)
  }
}

const NAME_KEYS = ['name', 'path', 'username']
const KV_MOUNT = 'secret/'

function correctSecrets(secrets: Mapping): void {
  for (const path of Object.keys(secrets.value)) {
    secrets.correctValue(path, (value) =>
      isJsonObject(value)
        ? undefined
        : { entries: { [path]: { value } }, advice: 'a secret has named fields: write `{ value: ... }`' },
    )
    const key = path.slice(KV_MOUNT.length)
    if (path.startsWith(KV_MOUNT) && !VALID_KEY.test(key))
      secrets.correctValue(path, (value) => ({
        entries: { [`${KV_MOUNT}data/${key}`]: value },
        advice: `${KV_MOUNT} is KV version 2: use the path ${KV_MOUNT}data/${key}`,
      }))
  }
}

function writePolicy(value: JsonValue, name: string): Correction | undefined {
  if (!isJsonObject(value)) return undefined
  const { path, capabilities } = value
  const rules = Object.entries(isText(path) ? { [path]: capabilities ?? [] } : isJsonObject(path) ? path : value).map(
    ([one, allowed]) =>
      `path ${JSON.stringify(one)} { capabilities = ${JSON.stringify([pick(allowed, 'capabilities') ?? allowed].flat())} }`,
  )
  const text = rules.join(' ')
  return {
    entries: { [name]: text },
    advice: `a policy is text: write \`${formatValue(name)}: '${text.replaceAll("'", "''")}'\``,
  }
}

/** Turns a list of names, or of mappings with a `name` or a `path`, into a mapping by those names. */
function mapByName(value: JsonValue, key: string): Correction | undefined {
  if (!isList(value)) return undefined
  const entries = value.flatMap((item): readonly (readonly [string, JsonValue])[] => {
    if (isText(item)) return key === 'approles' ? [[item, {}]] : []
    const name = pick(item, ...NAME_KEYS)
    if (!isText(name) || !isJsonObject(item)) return []
    const content = key === 'secrets' ? pick(item, 'data', 'value') : pick(item, 'policy', 'rules', 'hcl')
    return [[name, key === 'approles' || key === 'users' ? item : (content ?? item)]]
  })
  const [first] = entries
  if (first === undefined || entries.length < value.length) return undefined
  // The items stay the same objects, so that later errors find their lines.
  for (const [, item] of entries)
    if (isJsonObject(item)) for (const name of NAME_KEYS) Reflect.deleteProperty(item, name)
  const content = { secrets: '{ KEY: VALUE }', policies: 'TEXT' }[key] ?? '{ ... }'
  return {
    entries: { [key]: Object.fromEntries(entries) },
    advice: `must be a mapping by name: write \`${key}: { ${formatValue(first[0])}: ${content} }\``,
  }
}
