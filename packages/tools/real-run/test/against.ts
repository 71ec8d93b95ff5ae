/** Runs `run --against`, and lists what a cluster has. */

import type { AgainstResult } from '@fourtwelve/real-run'
import { EXAMPLE_JWT, EXAMPLE_PUBLIC_KEY } from '@fourtwelve/comparison'
import { main, type Io } from 'fourtwelve/commands'
import { send } from '../../../../test/kit/requests.ts'
import { memoryIo } from '../../../fourtwelve/test/memory-io.ts'

export async function against(scenario: string, words: readonly string[], env: Io['env'], changes: Partial<Io> = {}) {
  const io = memoryIo({ env, files: { 'a.yaml': scenario } })
  const untilSignal = () => new Promise<never>(() => undefined)
  const code = await main(['run', 'a.yaml', '--against', ...words], { ...io, untilSignal, ...changes })
  const [out, err] = [io.out(), io.err()]
  const json = (out.startsWith('{') ? JSON.parse(out) : null) as AgainstResult
  return { code, out, err, json, files: io.files, text: (err + out).replaceAll(/\s+/g, ' ') }
}

export async function cleanUp(words: readonly string[], env: Io['env']) {
  const io = memoryIo({ env })
  const code = await main(['cleanup', ...words], io)
  return { code, text: (io.out() + io.err()).replaceAll(/\s+/g, ' ') }
}

const LISTS = ['sys/policies/acl', 'auth/token/accessors', 'identity/entity/id', 'identity/entity-alias/id']

export async function takeStock(address: string, token: string) {
  const read = async (path: string) => {
    const response = await send(address, path, { token })
    const { data = {} } = response.body as { data?: { keys?: string[]; total?: number } }
    if (response.status !== 200 && response.status !== 404) throw new Error(`${path}: ${response.status}`)
    return [path, data.total ?? (data.keys ?? Object.keys(data)).toSorted()] as const
  }
  const paths = ['sys/mounts', 'sys/auth', 'sys/locked-users', ...LISTS.map((path) => `${path}?list=true`)]
  return Object.fromEntries(await Promise.all(paths.map(read)))
}

const step = (fields: string, status: number) => `  - { node: active, ${fields}, expect: ${status} }`
const logIn = (path: string, body: string, status: number = 200) =>
  step(
    `post: ${path}, token: none, body: { ${body} }${status === 200 ? ', save: { tok: auth.client_token, entity: auth.entity_id }' : ''}`,
    status,
  )

/** It uses every kind of thing that a run can create, and depends on no lag. */
export const TOUR = `
values: { old: old-token, jwt: ${EXAMPLE_JWT}, pod: e30.e30.e30 }
given:
  policies:
    all: 'path "*" { capabilities = ["create", "read", "update", "delete", "list"] }'
    app: 'path "secret/data/app" { capabilities = ["read"] } path "plain/a" { capabilities = ["create"] allowed_parameters = { "v" = ["1"] } } path "auth/userpass/users/bob" { capabilities = ["read"] }'
  users: { bob: { password: hunter2, policies: [app], token_ttl: 500h } }
  secrets: { secret/data/app: { color: blue } }
  requests:
    - { put: auth/token/create, body: { id: old-token, policies: [all] } }
    - { put: sys/mounts/plain, body: { type: kv } }
    - { put: sys/mounts/transit, body: { type: transit } }
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { role_id: my-role, token_policies: all, token_type: batch } }
    - { put: auth/approle/role/plain, body: { bind_secret_id: false, token_bound_cidrs: [127.0.0.0/8] } }
    - { put: sys/namespaces/team }
    - { put: team/sys/mounts/kv, body: { type: kv } }
    - { put: team/kv/a, body: { v: 1 } }
    - { put: team/sys/policies/acl/app, body: { policy: 'path "kv/*" { capabilities = ["read"] }' } }
    - { put: team/sys/auth/jwt, body: { type: jwt } }
    - { put: team/auth/jwt/config, body: { jwt_validation_pubkeys: [${JSON.stringify(EXAMPLE_PUBLIC_KEY)}] } }
    - { put: team/auth/jwt/role/ci, body: { role_type: jwt, user_claim: sub, bound_audiences: [vault], policies: [app] } }
    - { put: sys/auth/kubernetes, body: { type: kubernetes } }
    - { put: auth/kubernetes/config, body: { kubernetes_host: 'https://kubernetes' } }
    - { put: auth/kubernetes/role/ci, body: { bound_service_account_names: a, bound_service_account_namespaces: a, token_policies: [app] } }
steps:
${[
  logIn('auth/userpass/login/bob', 'password: hunter2'),
  '  - { node: active, get: auth/token/lookup-self, token: tok, expect: { body: { data.policies: [app, default] } } }',
  "  - { node: active, get: auth/token/lookup-self, token: tok, expect: { matches: { data.id: '^(hvs|s)[.].{24}', data.path: ^auth/userpass/login/bob$ } } }",
  '  - { wait_until: applied, node: active }',
  step('get: secret/data/app, token: tok', 200),
  step('get: auth/userpass/users/bob, token: tok', 200),
  '  - { node: active, list: auth/userpass/users, expect: { body: { data.keys: [bob] } } }',
  step('post: plain/a, token: tok, body: { v: "2" }', 403),
  step('post: plain/a, token: tok, body: { v: "1" }', 204),
  step('post: cubbyhole/a, token: tok, body: { v: 1 }', 204),
  step('post: "identity/entity/id/${entity}", body: { policies: [all] }', 204),
  step('list: plain/, token: tok', 200),
  ...Array.from({ length: 5 }, () => logIn('auth/userpass/login/bob', 'password: wrong', 400)),
  step('get: auth/approle/role/plain/role-id, save: { role: data.role_id }', 200),
  step('post: auth/approle/role/plain, body: { token_ttl: 5m }', 204),
  logIn('auth/approle/login', 'role_id: "${role}"'),
  step('post: auth/approle/role/ci/secret-id, token: old, save: { id: data.secret_id }', 200),
  logIn('auth/approle/login', 'role_id: my-role, secret_id: "${id}"'),
  step('post: transit/encrypt/k, token: tok, body: { plaintext: YQ== }', 200),
  logIn('team/auth/jwt/login', `role: ci, jwt: ${EXAMPLE_JWT.slice(0, -8)}AAAAAAAA`, 400),
  logIn('team/auth/jwt/login', 'role: ci, jwt: "${jwt}"'),
  step('get: team/kv/a, token: tok', 200),
  step('get: secret/data/app, token: tok', 403),
  logIn('auth/kubernetes/login', 'role: ci, jwt: "${pod}"'),
  step('get: secret/data/app, token: tok', 200),
  step('post: auth/token/create, token: old, save: { child: auth.client_token, accessor: auth.accessor }', 200),
  step('post: auth/token/renew-self, token: child, body: { increment: 700h }', 200),
  step('patch: secret/data/app, body: { data: { size: 1 } }', 200),
  step('get: sys/internal/ui/mounts/secret/data/app, token: child', 200),
  step('post: auth/token/revoke-accessor, body: { accessor: "${accessor}" }', 204),
  step('post: auth/token/create, body: { policies: [admin], ttl: 700h }, save: { tok: auth.client_token }', 200),
  step('get: secret/data/app, token: tok', 403),
  step('post: auth/token/create, body: { policies: [default], type: batch, no_parent: true }', 200),
].join('\n')}
`

/** A job logs in, writes a key, and reads it back on any node. */
export const writeJobs = (duration: string, rate: string = '20/s') => `
duration: ${duration}
given:
  policies: { app: 'path "plain/*" { capabilities = ["create", "update", "read"] }' }
  requests:
    - { put: sys/mounts/plain, body: { type: kv } }
    - { put: plain/key, body: { v: old } }
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { role_id: ci, token_policies: [app], token_type: batch } }
    - { put: auth/approle/role/ci/custom-secret-id, body: { secret_id: s3cret } }
clients:
  - name: ci
    arrival: { rate: ${rate} }
    flow:
      - { post: auth/approle/login, token: none, body: { role_id: ci, secret_id: s3cret }, save: { tok: auth.client_token } }
      - { post: plain/key, token: root, body: { v: '\${session}' } }
      - { get: plain/key, token: root }
expect: { thresholds: { failed_jobs: [count==0], old_value_jobs: [count==0] } }
`
