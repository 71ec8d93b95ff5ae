# Only the first login for a batch token needs the active node: docs/vault/auth.md#first-login
lag: 500ms
given:
  users: { ann: { password: pw, token_type: batch } }
steps:
  - &login
    node: n1
    post: auth/userpass/login/ann
    body: { password: pw }
    save: { entity: auth.entity_id }
    expect: { status: 200, forwarded: rpc, after: 500ms }
  - { node: n0, get: 'identity/entity/id/${entity}', expect: { status: 200, body: { data.aliases.0.name: ann } } }
  - { <<: *login, expect: { status: 200, forwarded: false } }
