# A secondary also needs a second before it serves a new mount: docs/vault/secrets.md#new-kv2-mount
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
steps:
  - { node: east/n0, put: sys/mounts/kv, body: { type: kv-v2 } }
  - { wait: 900ms }
  - { node: west/n0, get: kv/config, expect: { status: 400, error: Waiting for the primary to upgrade } }
  - { wait: 200ms }
  - { node: west/n0, get: kv/config, expect: 200 }
