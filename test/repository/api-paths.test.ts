/** What other packages know of API paths agrees with the specs that a node routes by. */

import type { JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { pathInNamespace } from '../../packages/runtimes/http/dist/server/request-headers.js'
import { simulateText } from '../../packages/checking/scenario/test/simulate-text.ts'
import type { PathSpec } from '../../packages/vault/node/dist/backend/path-spec.js'
import { listApiPaths } from '../../packages/vault/node/dist/index.js'
import { CATALOG } from '../../packages/vault/plugins/dist/index.js'

const API_PATHS = listApiPaths(CATALOG)

const METHODS: Readonly<Record<keyof PathSpec['operations'], string>> = {
  read: 'get',
  list: 'list',
  write: 'post',
  delete: 'delete',
  patch: 'patch',
}

/** It would end the lag: a standby forwards it without a check. */
const SKIPPED: ReadonlySet<string> = new Set(['sys/step-down'])

const requests = API_PATHS.filter(({ path }) => !SKIPPED.has(path)).flatMap(({ path, spec }) =>
  Object.keys(spec.operations).map((operation) => ({
    [METHODS[operation as keyof typeof METHODS]]: path.replaceAll(/:\w+[*?]?/g, 'x'),
    node: 'n1',
  })),
)

const ADMIN = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }'

/** n1 has not applied the token `fresh`, nor the write that returned `ahead`. */
const SETUP: readonly JsonObject[] = [
  ...CATALOG.auth.map(({ type }) => ({ post: `sys/auth/${type}`, node: 'n0', body: { type } })),
  { post: 'auth/userpass/users/x', node: 'n0', body: { password: 'pw' } },
  { post: 'sys/mounts/kv', node: 'n0', body: { type: 'kv' } },
  { put: 'sys/policies/acl/admin', node: 'n0', body: { policy: ADMIN } },
  { wait: '1s' },
  { hold: 'n0->n1' },
  { post: 'auth/token/create', node: 'n0', body: { policies: ['admin'] }, save: { fresh: 'auth.client_token' } },
  { put: 'secret/data/a', node: 'n0', body: { data: {} }, save: { ahead: 'index' } },
]

// The checker has its own list of the paths that check an index (`path-checks.ts`), because it must not depend on what
// it checks.
test.each<[string, JsonObject]>([
  ['a token', { token: 'fresh', body: { password: 'pw' } }],
  ['an index', { index: 'ahead', body: { password: 'pw' } }],
  ['a token in the body', { body: { token: '${fresh}' } }],
])('every path that gets %s that a standby has not applied satisfies the invariants', (_, request) => {
  const steps = [...SETUP, ...requests.map((row) => ({ ...row, ...request }))]
  const { invariants, replies } = simulateText(JSON.stringify({ topology: { standbys: 1 }, steps }))
  expect(invariants.flatMap(({ counterexample }) => counterexample?.explanation ?? [])).toEqual([])
  expect(replies.filter(({ status }) => status === 412).length).toBeGreaterThan(3)
})

test('the HTTP server ignores the namespace of exactly those paths that every node answers about itself', () => {
  const ignored = API_PATHS.filter(({ path }) => pathInNamespace('team', path) === path)
  expect(ignored).toEqual(API_PATHS.filter(({ spec }) => spec.nodeLocal === true))
  expect(ignored.length).toBeGreaterThan(0)
})
