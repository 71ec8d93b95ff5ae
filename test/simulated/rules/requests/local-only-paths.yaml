# A standby never forwards these paths, and needs a token for them: docs/vault/requests.md#local-only-paths
server: { replication: { allow_forwarding_via_header: true } }
steps:
  - { node: n1, get: sys/metrics, forward: true, expect: { status: 200, served_by: n1 } }
  - { node: n1, get: sys/host-info, forward: true, expect: { status: 200, served_by: n1 } }
  - { node: n1, get: sys/config/state/sanitized, forward: true, expect: { status: 200, served_by: n1 } }
  - { node: n1, get: sys/host-info, token: none, expect: 403 }
  - { node: n1, post: auth/token/create, body: { num_uses: 5 }, save: { limited: auth.client_token } }
  - { node: n1, get: sys/host-info, token: limited, expect: { status: 400, error: cannot forward local-only request } }
  - { condition: { node: n1, condition: plain-standby } }
  - { node: n1, get: sys/host-info, expect: { status: 200, served_by: n0, forwarded: false } }
expect:
  must_happen: [http_307 == 1]
