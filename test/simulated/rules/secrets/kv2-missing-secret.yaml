# A standby that lacks a secret neither patches nor deletes it: docs/vault/secrets.md#kv2-missing-secret
steps:
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { node: n1, patch: secret/data/app, body: { data: { v: 2 } }, expect: { status: 404, forwarded: false } }
  - { node: n1, delete: secret/data/app, expect: &ignored { status: 204, forwarded: false } }
  - { node: n1, put: secret/destroy/app, body: { versions: [1] }, expect: *ignored }
  - { node: n1, delete: secret/metadata/app, expect: *ignored }
  - { node: n0, get: secret/data/app, expect: { status: 200, body: { data.data.v: 1 } } }
