import { checkScenario } from '@fourtwelve/real-run'
import { parseScenario } from '@fourtwelve/scenario'
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

function check(text: string) {
  const parsed = parseScenario(text, { file: 'a.yaml' })
  if ('problems' in parsed) throw new Error(`invalid: ${JSON.stringify(parsed.problems)}`)
  return checkScenario(parsed.scenario)
}

const GIVEN = `
values: { up: '..', theirs: hvs.CAESIBXdzAQXinT8XaUGowIwJPfAgoih8vNxEbeowi }
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: sys/auth/jwt, body: { type: jwt } }
    - { put: sys/auth/userpass, body: { type: userpass } }
    - { put: sys/mounts/transit, body: { type: transit } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [a] }, save: { tok: auth.client_token, text: auth.metadata.a } }`
const create = (fields: string) => `post: auth/token/create, body: { policies: [a], ${fields} }`
const mount = (fields: string) => `post: sys/mounts/m, body: { ${fields} }`
const policy = (text: string) => `put: sys/policies/acl/p, body: { policy: '${text}' }`
const backup = (text: string) => `post: transit/restore/k, body: { backup: "${Buffer.from(text).toString('base64')}" }`

test.each([
  ['get: "secret/data/${up}/${up}/x"', 'a path must not have'],
  ['get: secret/data/%2e%2e/x', 'a path must not have'],
  ['get: "secret/data//x"', 'a path must not have'],
  ['get: "secret/data/..;/x"', 'a path must not have'],
  ["get: 'secret/data/..\\x'", 'a path must not have'],
  ['get: team/secret/data/x', 'no mount there'],
  ['get: secret/data/x, query: { namespace: a }', 'query parameter "namespace"'],
  ['get: secret/data/x, remote_address: 10.0.0.1', 'remote_address'],
  ['get: secret/data/x, token: theirs', 'no token of this run'],
  ['delete: cubbyhole/a, token: none', 'a proxy could add its own'],
  ['post: auth/token/revoke-self, token: none', 'a proxy could add its own'],
  ['put: sys/seal', 'outside'],
  ['list: sys/policies/acl', 'outside'],
  ['post: sys/wrapping/rewrap', 'outside'],
  ['post: sys/wrapping/unwrap, token: none', 'no token'],
  ['post: sys/wrapping/unwrap, body: { token: hvs.other }', 'names no token of this run'],
  ['get: sys/policies/acl/a, wrap_ttl: 1m', 'may not be wrapped'],
  ['post: sys/leases/revoke-prefix/auth', 'outside'],
  ['post: sys/namespaces/a', 'outside'],
  ['post: sys/remount, body: { from: secret, to: x }', 'outside'],
  ['post: identity/entity, body: { name: a }', 'outside'],
  ['post: identity/entity/id/1234, body: { disabled: true }', 'no entity of this run'],
  ['post: sys/locked-users/auth_userpass_1/unlock/a', 'no mount accessor of this run'],
  ['post: sys/auth/token/tune, body: { max_lease_ttl: 1s }', 'no such mount'],
  ['delete: sys/mounts/theirs', 'no such mount'],
  ['delete: sys/auth/approle', 'must stay until the end'],
  ['post: "sys/mounts/${text}", body: { type: kv }', 'must be written out'],
  ['post: sys/mounts/secret/a, body: { type: kv }', 'in its way'],
  [mount('type: database'), 'contact another host'],
  [mount('type: pki'), 'only these can be mounted'],
  [mount('type: constructor'), 'only these can be mounted'],
  [mount('type: kv, plugin_name: other'), 'field "plugin_name"'],
  [mount('type: kv, config: { allowed_managed_keys: [a] }'), 'field "allowed_managed_keys"'],
  ['post: transit/keys/k, body: { type: managed_key }', 'managed key'],
  [backup('{"policy":{"keys":{"1":{"\\u006danaged_key_id":"a"}}}}'), 'managed key'],
  ['post: auth/jwt/config, body: { jwks_url: "http://127.0.0.1" }', 'field "jwks_url"'],
  ['post: auth/jwt/config, body: { oidc_discovery_url: "http://127.0.0.1" }', 'field "oidc_discovery_url"'],
  ['post: auth/userpass/users/a, body: { password_hash: a }', 'field "password_hash"'],
  ['post: auth/userpass/users/a, body: { token_policies: "a, ROOT" }', 'the policy root'],
  ['post: auth/approle/role/a/policies, body: { policies: [a] }', 'only roles'],
  ['post: auth/token/create', 'would create a root token'],
  ['post: auth/token/create, body: { policies: [root] }', 'the policy root'],
  ['post: auth/token/create, body: { policies: ["${text}"] }', 'must be written out'],
  ['post: auth/token/create-orphan, body: { policies: [a] }', 'orphan'],
  ['post: auth/token/create/theirs', 'may only create'],
  ['post: auth/token/revoke-orphan, body: { token: "${tok}" }', 'may only create'],
  ['list: auth/token/accessors', 'may only create'],
  ['post: auth/token/revoke, body: { token: "${theirs}" }', 'no token of this run'],
  ['post: auth/token/revoke-accessor, body: { accessor: "${text}" }', 'no accessor of this run'],
  [create('no_parent: true'), 'orphan'],
  [create('no_parent: "1"'), 'true or false'],
  [create('Policies: [admin]'), 'field "Policies"'],
  [create('entity_alias: admin'), 'field "entity_alias"'],
  [create('period: 1h'), 'periodic'],
  [create('id: mine'), 'remove the `id`'],
  [`${policy('path "a" { capabilities = ["read"] }')}, token: tok`, 'only the root token'],
  [policy('path "sys/*" { capabilities = ["read"] }'), 'may not grant sys/*'],
  [policy('path "/identity/+/id" { capabilities = ["read"] }'), 'may not grant identity/'],
  [policy('path "auth/token/create" { policy = "sudo" }'), 'may not grant sudo'],
  [policy('path "a\\" {} path \\"*" { capabilities = ["read"] }'), 'without quotes'],
  [policy('path {'), 'failed to parse policy'],
])('{ %s } is refused', (step, reason) => {
  const text = `${GIVEN}\n  - { node: n0, ${step} }`
  expect(() => check(text)).toThrow(/nothing was sent:\n {2}- step 2: [^\n]*$/)
  expect(() => check(text)).toThrow(reason)
})

test('the pauses of a job count for the limit of time', () => {
  expect(() =>
    check('duration: 20m\nclients: [{ name: a, arrival: once, flow: [{ get: secret/data/a, pause: 11m }] }]'),
  ).toThrow('limit of 30m')
})

test.each([
  ['{ post: auth/approle/role/a }, { get: auth/approle/role/a }', ['auth/approle/role/a']],
  ['{ delete: secret/data/a }, { get: secret/data/a }', ['secret/data/a']],
  ['{ post: secret/data/a }, { get: secret/data/a, expect: { status: [200, 404] } }', ['secret/data/a']],
  ['{ post: secret/data/a }, { get: secret/data/a }', undefined],
  ['{ post: secret/data/a, body: { data: {} } }, { delete: secret/data/a }', ['secret/data/a']],
  ['{ post: secret/data/a, body: { data: {} } }, { patch: secret/data/a, body: { data: {} } }', undefined],
  ['{ delete: cubbyhole/a }, { get: cubbyhole/a }', undefined],
  ['{ get: auth/approle/role/a }, { post: auth/approle/role/a }', undefined],
])('of %s, no response shows an old value of %j', (flow, paths) => {
  const { unjudgedReads } = check(`${GIVEN}\nduration: 1s\nclients: [{ name: a, arrival: once, flow: [${flow}] }]`)
  expect(unjudgedReads.get('a')?.old_value_jobs).toEqual(paths ?? [])
})

test('a policy with wildcards reaches only the run, and gets no sudo on tokens', () => {
  const rules = ['*', '+/data/{{identity.entity.id}}', 'auth/+/role/*'].map(
    (path) => `path "${path}" { capabilities = ["update", "sudo"] }`,
  )
  const { ofUser, layout } = check(`given: { policies: { p: '${rules.join(' ')}' } }\nsteps: [{ wait: 1s }]`)
  const text = ofUser
    .map(({ body }) => body['policy'] as string)
    .join()
    .replaceAll(layout.prefix, 'RUN')
  expect([...text.matchAll(/path "(.*)" {\n.*\[(.*)\]/g)].map(([, path, granted]) => `${path} ${granted}`)).toEqual([
    'RUN/* "update", "sudo"',
    'auth/RUN/* "update", "sudo"',
    'RUN/+/data/{{identity.entity.id}} "update", "sudo"',
    'auth/RUN/data/{{identity.entity.id}} "update", "sudo"',
    'auth/RUN/+/role/* "update", "sudo"',
    ...['create', 'create-orphan', 'lookup', 'renew', 'revoke'].map((name) => `auth/token/${name} "update"`),
  ])
})

test('the shipped scenarios that stay inside the sandbox can be run', () => {
  const folder = new URL('../../../../scenarios/', import.meta.url)
  const runnable = readdirSync(folder).flatMap((name) => {
    try {
      return /^\d.*\.yaml$/.test(name) && check(readFileSync(new URL(name, folder), 'utf8')) ? name.split('-')[0] : []
    } catch {
      return []
    }
  })
  expect(runnable.join(' ')).toBe('01 03 05 06 07 08 10 11 12 13 14 15 16 20 29 33 35 36 38 41 49 50 51 53 57 58 63')
})

test.each([
  ['post: secret/data/a, body: { data: {} }', 'get: secret/data/a', []],
  ['post: "secret/data/a/${session}", body: { data: {} }', 'list: secret/metadata/a', ['secret/metadata/a']],
  ['post: auth/approle/role/a', 'get: auth/approle/role/a', ['auth/approle/role/a']],
  [
    'post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }',
    'get: auth/token/lookup-self, token: tok',
    [],
  ],
  [
    'post: auth/token/create, body: { policies: [default] }, save: { acc: auth.accessor }',
    'post: auth/token/revoke-accessor, body: { accessor: "${acc}" }',
    ['auth/token/revoke-accessor'],
  ],
])('of the hand-over from { %s } to { %s }, no response shows a miss of %j', (write, read, paths) => {
  const writer = `{ name: a, arrival: once, flow: [{ ${write}, hand_over: it }] }`
  const reader = `{ name: b, arrival: { per_hand_over: 1 }, flow: [{ ${read}, after: it }] }`
  const { unjudgedReads } = check(`${GIVEN}\nduration: 1s\nclients: [${reader}, ${writer}]`)
  expect(unjudgedReads.get('b').missed_hand_over_jobs).toEqual(paths)
})

const withFlow = (flow: string, rate: string = '1/s') =>
  `duration: 10s\nclients:\n  - { name: a, arrival: { rate: ${rate} }, flow: [${flow}] }`
const MOUNT_FOR_JOB = '{ post: "sys/mounts/m-${session}", body: { type: kv } }'

test('each job may have a mount of its own, and the run can create no other', () => {
  const { layout } = check(withFlow(`${MOUNT_FOR_JOB}, { post: "m-\${session}/a", body: { a: 1 } }`))
  const enable = (path: string) => layout.addMount({ namespace: '', path }, 'kv1').path
  expect(enable('m-a-1')).toBe(`${layout.prefix}/m-a-1`)
  expect(() => enable('other-a-1')).toThrow('not in the plan')
  expect(() => check(withFlow(MOUNT_FOR_JOB, '200/s'))).toThrow('about 2000 mounts and policies')
})

test("only an orphan batch token may have a job's own policy", () => {
  const create = (fields: string) =>
    withFlow(`{ post: auth/token/create, body: { policies: ["p-\${session}"], ${fields} } }`)
  expect(check(create('type: batch, no_parent: true')).ofUser).toHaveLength(1)
  expect(() => check(create('type: service'))).toThrow('only an orphan batch token')
})
