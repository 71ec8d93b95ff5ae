/** Corrects guesses in the entries of `steps` and of a flow: requests, logins, waits and repeated groups. */

import { asObject, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { flattenFields } from '../model/body-fields.ts'
import { formatValue } from '../problems/format-value.ts'
import { FAULT_STEP_KEYS } from '../schema/faults.ts'
import { looksLikeNode } from '../schema/names.ts'
import { REQUEST_KEYS, VERBS } from '../schema/request.ts'
import { advise, renameTo, write, type Correction, type Mapping } from './draft.ts'
import { correctFaultStep } from './fault-guesses.ts'
import { correctRetry } from './retry-guesses.ts'
import { isCount, isDuration, isList, isText, pick, translate, translateRole } from './values.ts'

export const ROW_LIST_KEYS: readonly string[] = ['steps', 'flow', 'requests', 'script', 'actions', 'do']
const COUNT_KEYS = ['times', 'count', 'loop', 'iterations']
const ACCOUNT_KEYS = ['role', 'approle', 'user', 'username', 'as']

/** `isGroup` is true if `parent` is itself a repeated group, which cannot contain another. */
export function correctRows(parent: Mapping, key: string, isGroup: boolean = false): void {
  if (!isList(parent.get(key))) return
  parent.correctItems(key, readSentence)
  for (const row of parent.children(key)) {
    if (!isRequest(row)) correctKind(row)
    if (isRequest(row)) correctRequest(row)
    else if (!isGroup) correctRows(row, 'steps', true)
  }
}

const isRequest = (row: Mapping): boolean => REQUEST_KEYS.some((key) => row.has(key))

/** Reads a text such as `GET secret/data/app` or `wait 1s`. */
function readSentence(item: JsonValue): JsonObject | undefined {
  const [, word = '', rest = ''] = (isText(item) && /^(\w+) +(\S+)$/.exec(item)) || []
  const key = word.toLowerCase()
  return REQUEST_KEYS.includes(key) || key === 'wait' ? { [key]: trimPath(rest) } : undefined
}

const trimPath = (path: JsonValue): JsonValue => (isText(path) ? path.replace(/^\/?(v1\/)?/, '') : path)

/** Corrects the key that says what an entry is. */
function correctKind(row: Mapping): void {
  if (FAULT_STEP_KEYS.some((key) => row.has(key))) return correctFaultStep(row)
  row.correctKeys(['path', 'url'], (path) => {
    const method = row.get('method') ?? (row.has('body') ? 'post' : 'get')
    const verb = isText(method) ? method.toLowerCase() : ''
    return Object.hasOwn(VERBS, verb)
      ? { ...write({ [verb]: trimPath(path) }), replaces: row.has('method') ? ['method'] : [] }
      : undefined
  })
  row.rename(['read'], 'get', isText)
  row.rename(['write'], 'put', isText)
  row.correctKeys(['request'], (value) => {
    const entries = readSentence(value)
    return entries && write(entries)
  })
  row.correctKeys(['create_token', 'token_create'], (body) => ({
    entries: { post: 'auth/token/create', ...(isJsonObject(body) && { body }) },
    advice: 'write `post: auth/token/create`, with the parameters in `body`',
  }))
  row.correctKeys(['revoke', 'revoke_token', 'logout', 'renew', 'renew_token'], (token, key) =>
    write({
      post: `auth/token/${key.startsWith('renew') ? 'renew' : 'revoke'}-self`,
      ...(isText(token) && token !== 'self' && { token }),
    }),
  )
  if (isRequest(row)) return
  row.correctKeys([...ACCOUNT_KEYS, 'auth', 'authenticate'], (value) =>
    isText(value) ? write({ login: value }) : undefined,
  )
  row.correctKeys(['sleep', 'delay', 'think'], (wait) => write({ wait }))
  row.correctValue('wait', (value) => {
    const time = pick(value, 'for', 'duration', 'time')
    if (time !== undefined) return write({ wait: time })
    const until = pick(value, 'until') ?? value
    return isText(until) && /^(?:applied|replicat|sync|caught|catch)/.test(until)
      ? write({ wait_until: 'applied', ...(!row.has('node') && { node: pick(value, 'node') ?? 'standby' }) })
      : undefined
  })
  row.correctKeys(['wait_for'], (node) =>
    write({
      wait_until: 'applied',
      ...(!row.has('node') && { node: isText(node) && looksLikeNode(node) ? node : 'standby' }),
    }),
  )
  if (row.get('wait_until') === 'applied' && !row.has('node'))
    row.report('node', 'missing: add `node: standby`, or name a node', { node: 'standby' })
  row.correctKeys(['parallel', 'concurrently'], () => ({
    entries: { wait: 0 },
    advice: 'steps run one after the other: use `clients` for requests at the same time',
  }))
  if (Object.keys(row.value).join() === 'expect')
    row.correctKeys(['expect'], () => ({
      entries: { wait: 0 },
      advice: 'remove the `- ` before it, so that it belongs to the request above',
    }))
  correctGroup(row)
  correctFaultStep(row)
}

function correctGroup(row: Mapping): void {
  const readGroup = (value: JsonValue): Correction | undefined => {
    const [repeat, steps] = [pick(value, ...COUNT_KEYS), pick(value, ...ROW_LIST_KEYS)]
    return isCount(repeat) && isList(steps)
      ? { entries: { repeat, steps }, advice: `write \`repeat: ${repeat}\`, and put \`steps\` beside it` }
      : undefined
  }
  row.correctValue('repeat', readGroup)
  row.correctKeys(['loop'], readGroup)
  if (!isList(row.get(...ROW_LIST_KEYS))) return
  row.rename(COUNT_KEYS, 'repeat')
  if (row.has('repeat')) row.rename(ROW_LIST_KEYS, 'steps', isList)
  row.correctKeys(['every', 'interval', 'delay'], (value) =>
    advise(`add \`{ wait: ${formatValue(value)} }\` to its steps`),
  )
}

function correctRequest(row: Mapping): void {
  if (row.has('login')) correctLogin(row)
  else
    row.correctKeys([...ACCOUNT_KEYS, 'auth'], (value) =>
      isText(value) ? advise(`put \`{ login: ${formatValue(value)} }\` before this request`) : undefined,
    )
  row.correctKeys(['on', 'target', 'to', 'via', 'server', 'host'], (value) =>
    write({ node: translateRole(value) ?? value }),
  )
  row.correctValue('node', (value) => {
    if (value === 'any' || value === 'random')
      return advise("name a node, or remove `node` from a request of a flow, so that the client's `routing` chooses")
    const node = translateRole(value)
    return node === undefined ? undefined : write({ node })
  })
  row.correctKeys(['data'], (data) => {
    const path = row.get('put', 'post', 'patch')
    return isText(path) && path.includes('/data/') && pick(data, 'data') === undefined
      ? { entries: { body: { data } }, advice: 'put it into `body`, as in `body: { data: { ... } }`' }
      : renameTo('body', data)
  })
  row.rename(['json', 'payload'], 'body')
  row.rename(['params'], 'query')
  row.rename(['name', 'description', 'comment'], 'note')
  row.correctKeys(['wait', 'sleep', 'delay', 'every', 'interval'], (pause) =>
    write({ pause }, ', which comes before the request'),
  )
  row.correctKeys(COUNT_KEYS, (repeat) => write({ repeat }))
  row.correctValue('repeat', (value) => {
    const [repeat, pause] = [pick(value, ...COUNT_KEYS), pick(value, 'every', 'interval', 'wait', 'delay')]
    return repeat === undefined ? undefined : write({ repeat, ...(pause !== undefined && { pause }) })
  })
  const saveToken = (name: JsonValue): Correction | undefined =>
    isText(name) ? write({ save: { [name]: 'auth.client_token' } }) : undefined
  row.correctKeys(['save_token', 'save_as', 'store', 'register'], saveToken)
  row.correctValue('save', saveToken)
  row.correctKeys(['headers'], correctHeaders)
  row.correctKeys(['timeout'], (within) => write({ expect: { within } }, ' to fail a slower request'))
  row.correctKeys(['until'], () =>
    advise('name the statuses to retry instead, as in `retry: { on: [404, 412], max: 10, min: 100ms }`'),
  )
  correctRetry(row)
  correctExpectation(row)
}

const HEADER_KEYS = {
  token: ['x-vault-token'],
  index: ['x-vault-index'],
  forward: ['x-vault-forward'],
  inconsistent: ['x-vault-inconsistent'],
  wrap_ttl: ['x-vault-wrap-ttl'],
}

/** A token or an index is quoted only if it is the name of a saved value, because a literal token is a secret. */
function correctHeaders(headers: JsonValue): Correction {
  const written = Object.entries(asObject(headers))
  const entries = written.flatMap(([header, value]) => {
    const key = translate(HEADER_KEYS, header)
    if (key === 'forward') return [[key, true]]
    if (key !== 'token' && key !== 'index') return key === undefined ? [] : [[key, value]]
    const name = isText(value) ? /^\$\{([\w-]+)\}$/.exec(value)?.[1] : undefined
    return name === undefined ? [] : [[key, name]]
  })
  return entries.length > 0 && entries.length === written.length
    ? write(Object.fromEntries(entries))
    : advise('use `token`, `index`, `forward`, `inconsistent` or `wrap_ttl`, each of which sends one header')
}

/** No advice quotes a password or a secret ID, because errors end up in the logs of CI. */
function correctLogin(row: Mapping): void {
  const fromGiven = ', which takes the credentials from `given`'
  row.correctValue('login', (value) => {
    const method = pick(value, 'method', 'type')
    if (method === 'kubernetes' || method === 'jwt')
      return {
        entries: { post: `auth/${method}/login` },
        advice: `takes only a user or an AppRole: name one of \`given\`, or write \`post: auth/${method}/login\` with \`role\` and \`jwt\` in its \`body\`, and save its token`,
      }
    const account = pick(value, ...ACCOUNT_KEYS, 'userpass', 'name', 'role_id')
    return isText(account) && pick(value, 'role_id') !== account
      ? write({ login: account }, fromGiven)
      : isJsonObject(value)
        ? { entries: { post: 'auth/approle/login' }, advice: `write \`login: NAME\`${fromGiven}` }
        : undefined
  })
  row.correctKeys(ACCOUNT_KEYS, (value, key) => {
    const isMethod = row.get('login') === 'approle' || row.get('login') === 'userpass'
    if (!isText(value)) return undefined
    if (isMethod) return { ...write({ login: value }), replaces: ['login'] }
    return key === 'as' ? write({ save: { [value]: 'auth.client_token' } }) : undefined
  })
  row.correctKeys(['method', 'auth', 'with'], () =>
    advise('remove it: `given` says whether the name is a user or an AppRole'),
  )
  row.correctKeys(['password', 'role_id', 'secret_id'], () =>
    advise('remove it to use the value in `given`, or put it into `body` to send another'),
  )
}

const STATUS_WORDS: Readonly<Record<string, readonly string[]>> = {
  200: ['ok', 'success', 'succeed', 'pass'],
  403: ['denied', 'forbidden', 'permission denied'],
  404: ['missing', 'not found', 'not_found'],
}

const NAME_FIELD = 'name the field and its value, as in `expect: { body: { data.data.KEY: VALUE } }`'
const nameBodyField = (): Correction => ({ entries: { body: {} }, advice: NAME_FIELD })

function correctExpectation(row: Mapping): void {
  row.rename(['assert', 'check', 'expected', 'should'], 'expect')
  row.correctKeys(['status', 'status_code', 'expect_status', 'code'], (status) =>
    write({ expect: row.has('expect') || isList(status) ? { status } : status }),
  )
  row.correctValue('expect', (value) => {
    if (isList(value) && value.every(isCount)) return write({ expect: { status: value } })
    if (value === 'stale' || value === 'fresh') return advise(NAME_FIELD)
    if (!isText(value)) return undefined
    if (/^2xx$/i.test(value)) return write({ expect: { status: [200, 204] } })
    const status = /^\d{3}$/.test(value) ? value : translate(STATUS_WORDS, value)
    return status === undefined ? undefined : write({ expect: Number(status) })
  })
  const expect = row.child('expect')
  if (expect === undefined) return
  expect.rename(['code', 'status_code', 'http'], 'status')
  expect.correctValue('status', (value) => (value === '2xx' ? write({ status: [200, 204] }) : undefined))
  expect.correctValue('body', (value) => (isJsonObject(value) ? undefined : nameBodyField()))
  expect.correctKeys(['stale', 'fresh', 'contains'], nameBodyField)
  expect.rename(['json', 'response', 'fields'], 'body')
  expect.rename(['errors', 'message'], 'error', isText)
  expect.rename(['latency', 'max_latency', 'timeout', 'under'], 'within', isDuration)
  expect.rename(['node'], 'served_by')
  const fields = Object.keys(expect.value).filter((key) => /^(?:data|auth|wrap_info)(?:\.|$)/.test(key))
  expect.correctKeys(fields, (value, key) => write({ body: Object.fromEntries(flattenFields(value, key)) }))
  expect.correctKeys(['value', 'values', 'secret'], (value) =>
    Object.keys(asObject(value)).length > 0
      ? write({ body: Object.fromEntries(flattenFields(value, 'data.data')) })
      : nameBodyField(),
  )
}
