# A standby does not know a new lease: docs/vault/secrets.md#new-lease
given:
  requests:
    - { put: sys/mounts/database, body: { type: database } }
    - { put: database/config/db, body: { plugin_name: postgresql-database-plugin, allowed_roles: '*', connection_url: x } }
    - { put: database/roles/app, body: { db_name: db, creation_statements: x } }
steps:
  - { hold: n0->n1 }
  - { node: n0, get: database/creds/app, save: { lease: lease_id } }
  - <<: &lease { node: n1, body: { lease_id: '${lease}' } }
    put: sys/leases/lookup
    expect: { status: 400, error: invalid lease }
  - { <<: *lease, put: sys/leases/renew, expect: { status: 400, forwarded: false, error: lease not found } }
  - { <<: *lease, put: sys/leases/revoke, expect: { status: 204, forwarded: false } }
  - { <<: *lease, node: n0, put: sys/leases/lookup, expect: 200 }
