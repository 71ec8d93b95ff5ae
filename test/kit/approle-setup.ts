/** The usual setup of AppRole, in which Vault generates the role ID and the secret ID. */

export const APPROLE_SETUP = [
  { post: 'sys/auth/approle', body: { type: 'approle' } },
  { post: 'auth/approle/role/ci', body: { token_ttl: '10m' } },
  { get: 'auth/approle/role/ci' },
  { list: 'auth/approle/role' },
  { get: 'auth/approle/role/ci/role-id', save: { role: 'data.role_id' } },
  { post: 'auth/approle/role/ci/secret-id', wrap_ttl: '1m', save: { wrapped: 'wrap_info.token' } },
  { post: 'sys/wrapping/unwrap', token: 'wrapped', save: { secret: 'data.secret_id' } },
]

const LOGIN = { post: 'auth/approle/login', token: 'none', body: { role_id: '${role}', secret_id: '${secret}' } }

/** A step uses a token from that setup, and the jobs log in with its IDs. */
export const USES_APPROLE = `
values: { color: blue }
duration: 1s
given:
  requests: ${JSON.stringify([
    ...APPROLE_SETUP,
    { ...LOGIN, save: { old: 'auth.client_token' } },
    { put: 'cubbyhole/a', token: 'old', body: { color: '${color}' } },
  ])}
steps: [{ get: cubbyhole/a, node: n0, token: old, expect: { body: { data.color: blue } } }]
clients:
  - name: app
    arrival: { rate: 2/s }
    routing: n0
    flow:
      - ${JSON.stringify({ ...LOGIN, save: { mine: 'auth.client_token' } })}
      - { get: auth/token/lookup-self, token: mine, expect: { body: { data.type: service } } }
expect: { thresholds: { wrong_jobs: [count==0] } }
`
