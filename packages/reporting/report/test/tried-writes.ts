/** Jobs that change what they have just created. None of them checks the result of that change. */

import { jobs } from '../../../checking/comparison/test/run-comparison.ts'

const PATH = 'secret/data/job-${session}'
const CREATE = { post: PATH, token: 'tok', body: { options: { cas: 0 }, data: { a: 'b' } } }
const UPDATED = { get: PATH, expect: { status: 200, body: { 'data.metadata.version': 2 } } }
export const CREATE_TOKEN = { post: 'auth/token/create', body: { policies: ['ci'] }, save: { acc: 'auth.accessor' } }
export const REVOKE = { post: 'auth/token/revoke-accessor', body: { accessor: '${acc}' } }

/** `check` passes on the active node only if the last request of `flow` has taken effect. */
export const TRIED_WRITES = [
  {
    name: 'a deletion',
    flow: [CREATE, { delete: PATH, token: 'tok' }],
    check: { get: PATH, expect: 404 },
    reason: `DELETE ${PATH} on its own data, returns 204, and changes nothing`,
  },
  {
    name: 'a patch',
    flow: [CREATE, { patch: PATH, token: 'tok', body: { data: { c: 'd' } } }],
    check: UPDATED,
    reason: `PATCH ${PATH} on its own data, and returns 404`,
  },
  {
    name: 'a write with cas',
    flow: [CREATE, { ...CREATE, body: { options: { cas: 1 }, data: { c: 'd' } } }],
    check: UPDATED,
    reason: `POST ${PATH} on its own data, and returns 400`,
  },
  {
    name: 'a revocation by accessor',
    // The root token creates the token, because a batch token cannot have children.
    flow: [CREATE_TOKEN, { ...REVOKE, token: 'tok' }],
    check: { post: 'auth/token/lookup-accessor', body: REVOKE.body, expect: 400 },
    reason: 'POST auth/token/revoke-accessor on its own data, returns 200, and changes nothing',
  },
]

export function createFile(flow, rest = {}) {
  const file = jobs(
    flow.map((request) => ({ token: 'root', ...request })),
    { lag: '300ms', ...rest },
  )
  const ci = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete"] }'
  return { ...file, given: { ...file.given, policies: { ci } } }
}
