# The data that every client of the corpus starts with, under `grade` and under `simulate`.
replication: { allow_forwarding_via_header: true }
given:
  policies:
    app: |
      path "secret/*" { capabilities = ["create", "update", "read", "delete", "list"] }
      path "auth/token/create" { capabilities = ["update"] }
      path "auth/approle/role/web/secret-id" { capabilities = ["update"] }
  users:
    ci: { password: pw, token_policies: [app] }
    batch: { password: pw, token_policies: [app], token_type: batch }
  secrets:
    secret/data/db: { password: new-db-password }
    secret/data/app: { password: old-db-password, release: 7 }
    secret/data/counter: { release: 7, job: deploy-41 }
    secret/data/request: { wanted: deploy-42 }
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/web, body: { role_id: web } }
