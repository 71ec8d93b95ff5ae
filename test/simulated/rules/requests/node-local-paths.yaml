# A standby answers these paths itself, whatever the headers say: docs/vault/requests.md#node-local-paths
server: { replication: { allow_forwarding_via_header: true } }
steps:
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } }, save: { written: index } }
  - <<: &headers { node: n1, token: none, forward: true, index: written, expect: { status: 200, served_by: n1 } }
    get: sys/init
  - { <<: *headers, get: sys/leader }
  - { <<: *headers, get: sys/seal-status }
  - { <<: *headers, get: sys/health, expect: { status: 473, served_by: n1 } }
  - { <<: *headers, put: sys/unseal, body: { reset: true }, expect: { status: 400, served_by: n1 } }
  # Only the active node can be sealed: docs/vault/system.md#seal-status
  - <<: *headers
    put: sys/seal
    token: root
    expect: { status: 500, served_by: n1, error: vault cannot seal when in standby mode; please restart instead }
