# After a restore, the index of a lost token is not checked: docs/vault/replication.md#restored-backup
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { kept: auth.client_token } }
  - { backup: true }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { lost: auth.client_token } }
  - { restore: true }
  - { wait_until: active }
  - { node: active, get: auth/token/lookup-self, token: kept, expect: 200 }
  - { node: active, get: auth/token/lookup-self, token: lost, expect: 403 }
