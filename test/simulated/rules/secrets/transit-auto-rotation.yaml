# A standby forwards the request that rotates a key: docs/vault/secrets.md#transit-on-standby
given:
  requests:
    - { put: sys/mounts/transit, body: { type: transit } }
    - { put: transit/keys/k, body: { auto_rotate_period: 1h } }
steps:
  - { wait: 61m }
  - &encrypt
    node: n1
    post: transit/encrypt/k
    body: { plaintext: YQ== }
    expect: { status: 200, served_by: n0, body: { data.key_version: 2 } }
  - { <<: *encrypt, expect: { status: 200, served_by: n1, body: { data.key_version: 2 } } }
