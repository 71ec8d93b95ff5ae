# If a restore keeps the epoch, even the active node returns 412: docs/vault/replication.md#restored-backup
server: { switches: { epoch_on_restore: unchanged } }
steps:
  - { backup: true }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { lost: auth.client_token } }
  - { restore: true }
  - { wait_until: active }
  - { node: active, get: auth/token/lookup-self, token: lost, expect: 412 }
