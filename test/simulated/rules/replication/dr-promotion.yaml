# A promotion numbers the log anew, and the epoch keeps older tokens valid: docs/vault/replication.md#dr-promotion,
# docs/vault/replication.md#epoch, docs/vault/requests.md#old-epoch
given:
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { mine: auth.client_token, at: index } }
  - { promote: true }
  - { wait_until: active }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, expect: 200 }
  - { node: n0, get: secret/data/app, index: at, expect: 412, note: the new log is shorter }
  - { node: n0, get: auth/token/lookup-self, token: mine, expect: 200 }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: { status: 200, served_by: n1 } }
