# A standby does not know a new version of a key: docs/vault/secrets.md#transit-on-standby
given:
  requests:
    - { put: sys/mounts/transit, body: { type: transit } }
    - { put: transit/keys/aes }
    - { put: transit/keys/ed, body: { type: ed25519 } }
steps:
  - { hold: n0->n1 }
  - { node: n0, post: transit/keys/aes/rotate }
  - { node: n0, post: transit/keys/ed/rotate }
  - { node: n0, post: transit/encrypt/aes, body: { plaintext: YQ== }, save: { new: data.ciphertext } }
  - node: n1
    post: transit/decrypt/aes
    body: { ciphertext: '${new}' }
    expect: { status: 400, error: 'invalid ciphertext: version is too new' }
  - node: n1
    post: transit/encrypt/aes
    body: { plaintext: YQ== }
    save: { old: data.ciphertext }
    expect: &previous { status: 200, forwarded: false, body: { data.key_version: 1 } }
  - { node: n1, post: transit/rewrap/aes, body: { ciphertext: '${old}' }, expect: *previous }
  - { node: n1, post: transit/sign/ed, body: { input: YQ== }, expect: *previous }
  - { node: n1, post: transit/encrypt/aes, body: { plaintext: YQ==, key_version: 2 }, expect: 400 }
  - { node: n1, post: transit/rewrap/aes, body: { ciphertext: '${old}', key_version: 2 }, expect: 400 }
  - { node: n1, post: transit/sign/ed, body: { input: YQ==, key_version: 2 }, expect: 500 }
