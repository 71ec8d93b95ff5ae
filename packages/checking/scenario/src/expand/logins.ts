/** Expands `login: NAME` into a request that saves its token, and gives that token to the later requests. */

import { asObject, isJsonObject, isSuccessStatus, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { closestMatch } from '../problems/closest-match.ts'
import { problem } from '../problems/problem.ts'
import { escapeObject, escapePlaceholders } from '../schema/placeholders.ts'
import { TOKEN_WORDS } from '../schema/request.ts'
import { readRoleCredentials } from '../schema/approle-requests.ts'
import { isRequestRow, listMappings, type Report, type Row } from './rows.ts'

/** A user's name is cut to this length in the name of its token, so that a number still fits into a saved name. */
const NAME_LENGTH_MAX = 40
/** An error lists at most this many users and roles. */
const LISTED_MAX = 8

/** `rows` are those of the steps and of all flows. Returns a function that expands the logins of one such list. */
export function prepareLogins(
  file: JsonObject,
  rows: readonly Row[],
  report: Report,
): (rows: readonly Row[]) => readonly Row[] {
  const given = asObject(file['given'])
  const requests = [...listMappings(given['requests']), ...rows.map(({ value }) => value)]
  const saved = new Set(
    [file['values'], ...requests.map(({ save }) => save)].flatMap((one) => Object.keys(asObject(one))),
  )
  const numbers = new Map<string, number>()
  const taken = new Set(saved)

  /** Each login of a file has its own name, so that no request gets the token of another login after its own failed. */
  function nameToken(account: string): string {
    const base = `token-of-${account.replaceAll(/[^\w-]/g, '_').slice(0, NAME_LENGTH_MAX)}`
    let [name, number] = [base, numbers.get(base) ?? 1]
    while (taken.has(name)) name = `${base}-${(number += 1)}`
    numbers.set(base, number)
    taken.add(name)
    return name
  }

  const handed = new Set(rows.flatMap(({ value }) => (value['login'] === undefined ? [] : [value['hand_over']])))

  /** Every standby has the root token, so a job that waits for a login and continues as root would pass at any lag. */
  function refuseRootAfterLogin(section: readonly Row[]): void {
    const from = section.findIndex(({ value: { after } }) => after !== undefined && handed.has(after))
    const asRoot = from < 0 ? undefined : section.slice(from).find(needsToken)
    const message =
      'a `login` gives its token only to its own job, so this request runs as root: add `save: { handed: auth.client_token }` to the login and `token: handed` here, or `token: root` if that is intended'
    if (asRoot !== undefined) report(problem(asRoot.path, message))
  }

  function expandSection(section: readonly Row[]): readonly Row[] {
    const [row, ...later] = section
    if (row === undefined) return []
    const { login: account, ...keys } = row.value
    if (typeof account !== 'string') {
      refuseRootAfterLogin(section)
      return section
    }
    for (const {
      value: { token },
      path,
    } of later)
      if (typeof token === 'string' && !taken.has(token) && !TOKEN_WORDS.includes(token)) {
        const message = `no request saves "${token}": remove \`token\` to use the token of \`login: ${account}\`, or add save: { ${token}: auth.client_token } to a login`
        report(problem([...path, 'token'], message))
      }
    const { post, credentials } = findAccount(given, account, row, report)
    const name = later.some(needsToken) && mayReturnToken(keys) ? nameToken(account) : null
    const value = {
      post: escapePlaceholders(post),
      token: 'none',
      ...keys,
      body: { ...escapeObject(credentials), ...asObject(keys['body']) },
      ...(name === null ? {} : { save: { ...asObject(keys['save']), [name]: 'auth.client_token' } }),
    }
    const token = name ?? 'none'
    return [
      { ...row, value },
      ...later.map((one) => (needsToken(one) ? { ...one, value: { ...one.value, token } } : one)),
    ]
  }

  return (list) => splitAtLogins(list).flatMap(expandSection)
}

const needsToken = ({ value }: Row): boolean => isRequestRow(value) && value['token'] === undefined

/** Splits a list before each login. */
function splitAtLogins(rows: readonly Row[]): readonly (readonly Row[])[] {
  const starts = rows.flatMap(({ value }, at) => (at === 0 || value['login'] !== undefined ? at : []))
  return starts.map((start, nth) => rows.slice(start, starts[nth + 1]))
}

/** Returns false for a login that is wrapped, or that is expected to fail. */
function mayReturnToken({ expect, wrap_ttl }: JsonObject): boolean {
  const { status, error } = isJsonObject(expect) ? expect : { status: expect, error: undefined }
  const maySucceed = status === undefined || [status].flat().map(Number).some(isSuccessStatus)
  return maySucceed && error === undefined && wrap_ttl === undefined
}

interface Account {
  readonly post: string
  readonly credentials: JsonObject
}

function findAccount(given: JsonObject, name: string, { path }: Row, report: Report): Account {
  const [users, roles] = [asObject(given['users']), asObject(given['approles'])]
  const find = (accounts: JsonObject): JsonValue | undefined =>
    Object.hasOwn(accounts, name) ? accounts[name] : undefined
  const [user, role] = [find(users), find(roles)]
  const place = [...path, 'login']
  if (user !== undefined && role !== undefined)
    report(problem(place, `"${name}" is both a user and an AppRole of \`given\`: rename one of them`))
  if (user === undefined && role === undefined) {
    const known = [...Object.keys(users), ...Object.keys(roles)]
    const others = known.length === 0 || known.length > LISTED_MAX ? '' : `use ${known.join(', ')}, or `
    const fix = `${others}add approles: { ${name}: { token_policies: [POLICY] } } to \`given\``
    report(problem(place, `\`given\` has no user or AppRole "${name}": ${fix}`, closestMatch(name, known)))
  }
  return role === undefined
    ? { post: `auth/userpass/login/${name}`, credentials: { password: asObject(user)['password'] ?? '' } }
    : { post: 'auth/approle/login', credentials: readRoleCredentials(name, asObject(role)) }
}
