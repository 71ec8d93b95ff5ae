# A standby does not know a new key: docs/vault/secrets.md#transit-on-standby
given:
  policies: { update: 'path "transit/*" { capabilities = ["update"] }' }
  requests: [{ put: sys/mounts/transit, body: { type: transit } }]
steps:
  - { node: n1, post: auth/token/create, body: { policies: [update] }, save: { updater: auth.client_token } }
  - { hold: n0->n1 }
  - { node: n0, post: transit/encrypt/k, body: { plaintext: YQ== }, save: { sealed: data.ciphertext } }
  - { node: n1, get: transit/keys/k, expect: 404 }
  - <<: &missing { node: n1, expect: { status: 400, forwarded: false, error: encryption key not found } }
    post: transit/decrypt/k
    body: { ciphertext: '${sealed}' }
  - { <<: *missing, post: transit/rewrap/k, body: { ciphertext: '${sealed}' } }
  - { <<: *missing, post: transit/datakey/plaintext/k }
  - { <<: *missing, post: transit/hmac/k, body: { input: YQ== } }
  - { node: n1, post: transit/sign/k, body: { input: YQ== }, expect: { status: 400, error: signing key not found } }
  - { node: n1, post: transit/encrypt/k, token: updater, body: { plaintext: YQ== }, expect: 403 }
  - { node: n1, post: transit/encrypt/k, body: { plaintext: YQ== }, expect: { status: 200, forwarded: write } }
