# The index in a token protects no later write: docs/vault/replication.md#stale-reads
given:
  policies: { app: 'path "secret/*" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { v: old } }
steps:
  - { node: n1, post: auth/token/create, body: { policies: [app] }, save: { revoked: auth.client_token } }
  - { node: n1, post: auth/token/create, body: { policies: [app], ttl: 10s }, save: { renewed: auth.client_token } }
  - { hold: n0->n1 }
  - { node: n0, post: auth/token/revoke-self, token: revoked }
  - { node: n0, post: auth/token/renew-self, token: renewed, body: { increment: 1h } }
  - { node: n0, put: secret/data/app, body: { data: { v: new } } }
  - { node: n0, put: sys/policies/acl/app, body: { policy: 'path "secret/*" { capabilities = ["deny"] }' } }
  - { node: n1, get: secret/data/app, token: revoked, expect: { status: 200, body: { data.data.v: old, warnings: null } } }
  - { node: n0, get: secret/data/app, token: renewed, expect: 403 }
  - { node: n1, get: secret/data/app, token: renewed, expect: 200 }
  - { wait: 11s }
  - { node: n0, get: auth/token/lookup-self, token: renewed, expect: 200 }
  - { node: n1, get: auth/token/lookup-self, token: renewed, expect: 403 }
