# A standby wraps its own, stale value, and forwards the request to unwrap it: docs/vault/secrets.md#wrapping-on-standbys
given:
  secrets: { secret/data/app: { v: old } }
steps:
  - { hold: n0->n1, for: 1s }
  - { node: n0, put: secret/data/app, body: { data: { v: new } } }
  - { node: n1, get: secret/data/app, wrap_ttl: 1m, save: { box: wrap_info.token }, expect: { status: 200, forwarded: rpc } }
  - { node: n1, post: sys/wrapping/unwrap, token: box, expect: { status: 200, served_by: n0, body: { data.data.v: old } } }
