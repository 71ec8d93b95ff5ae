/**
 * Rewrites the generated requests with `users`, `approles` and `login`, which mean the same in fewer words. Those keys
 * exist only for the default mounts of the root namespace, so all other logins stay as they are.
 */

import { asObject, asText, isEqualJson, type JsonObject } from '@fourtwelve/protocol'
import { placeholdersIn } from '@fourtwelve/scenario'
import type { FlowLine } from './flow-line.ts'
import { PASSWORD } from './setup.ts'

export interface ShortGiven {
  readonly users: ReadonlyMap<string, JsonObject>
  readonly approles: ReadonlyMap<string, JsonObject>
  /** The bodies of the remaining requests, by path. */
  readonly requests: ReadonlyMap<string, JsonObject>
}

export function shortenGiven(all: ReadonlyMap<string, JsonObject>): ShortGiven {
  const requests = new Map(all)
  const [users, approles] = [new Map<string, JsonObject>(), new Map<string, JsonObject>()]
  for (const [path, { role_id: _, ...fields }] of all) {
    const [, role, user] = /^auth\/(?:approle\/role\/([\w.-]{1,128})|userpass\/users\/([\w.-]+))$/.exec(path) ?? []
    const [name, type] = role === undefined ? [user, 'userpass'] : [role, 'approle']
    // `login` needs a name that is not both a user and a role.
    if (name === undefined || users.has(name) || approles.has(name)) continue
    if (all.get(`sys/auth/${type}`)?.['type'] !== type) continue
    const accounts = role === undefined ? users : approles
    accounts.set(name, fields)
    for (const done of [path, `${path}/custom-secret-id`, `sys/auth/${type}`]) requests.delete(done)
  }
  return { users, approles, requests }
}

function findAccount({ post, body }: JsonObject, { users, approles }: ShortGiven): string | undefined {
  const [role, user] = [asText(asObject(body)['role_id']), asText(post).replace(/^auth\/userpass\/login\//, '')]
  if (post === 'auth/approle/login') return approles.has(role) ? role : undefined
  return user !== post && users.has(user) ? user : undefined
}

export function shortenLogins(lines: readonly FlowLine[], given: ShortGiven): readonly FlowLine[] {
  /** The saved name of the token that a request without `token` gets. */
  let current: string | undefined = 'root'
  const shortened = lines.map((line): FlowLine => {
    const { post: _, token, body, ...rest } = line.request
    const login = findAccount(line.request, given)
    const [savedToken] = Object.entries(asObject(rest['save'])).find(([, from]) => from === 'auth.client_token') ?? []
    if (login === undefined) {
      const { token: __, ...withoutToken } = line.request
      const isDefault = current !== 'root' && token === current
      if (savedToken === current) current = undefined
      return isDefault ? { ...line, request: withoutToken } : line
    }
    current = savedToken
    const { secret_id = PASSWORD } = asObject(body)
    return { ...line, request: { login, ...(secret_id === PASSWORD ? {} : { body: { secret_id } }), ...rest } }
  })
  return shortened.map((line, at) => dropUnusedSave(line, shortened.slice(at + 1)))
}

/** A hand-over keeps its `save`, because other clients use those values. */
function dropUnusedSave(line: FlowLine, later: readonly FlowLine[]): FlowLine {
  const { save, ...rest } = line.request
  const [name = ''] = Object.keys(asObject(save))
  if (rest['login'] === undefined || rest['hand_over'] !== undefined) return line
  const isUsed = later.some(({ request }) => request['token'] === name || placeholdersIn(request).includes(name))
  return isUsed || !isEqualJson(save ?? null, { [name]: 'auth.client_token' }) ? line : { ...line, request: rest }
}
