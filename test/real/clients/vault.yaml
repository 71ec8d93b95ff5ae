# What every client needs. A token has the policy `app`: a child of a root token would otherwise have no index.
given:
  policies:
    app: |
      path "secret/data/*" { capabilities = ["create", "update", "read"] }
      path "secret/metadata/*" { capabilities = ["list", "read"] }
      path "auth/token/create" { capabilities = ["update"] }
  users:
    alice: { password: wonderland, token_policies: [app] }
  secrets:
    secret/data/given: { color: blue }
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/app, body: { role_id: app, token_policies: [app] } }
    - { put: auth/approle/role/app/custom-secret-id, body: { secret_id: secret } }
