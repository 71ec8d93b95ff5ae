# Found by fuzz --wide: valid-token-never-rejected judged a rejection of the active node by the state of the standby.

question: May a standby that lacks a revocation return 403 for credentials, whose lease the active node stores?
lag: 1s
given:
  requests:
    - { put: sys/mounts/database, body: { type: database } }
    - put: database/config/pg
      body: { plugin_name: postgresql-database-plugin, connection_url: 'postgresql://db/app', allowed_roles: app }
    - { put: database/roles/app, body: { db_name: pg, creation_statements: CREATE ROLE } }
steps:
  - { node: n1, post: auth/token/create, save: { mine: auth.client_token }, expect: 200 }
  - { node: n0, post: auth/token/revoke-self, token: mine, expect: 204 }
  - { node: n1, get: database/creds/app, token: mine, expect: { status: 403, error: invalid token } }
