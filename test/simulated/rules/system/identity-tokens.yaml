# A standby signs an identity token itself: docs/vault/system.md#identity-tokens
given:
  policies: { app: 'path "identity/oidc/token/app" { capabilities = ["read"] }' }
  users: { ann: { password: pw, token_policies: [app] } }
  requests:
    - { put: identity/oidc/key/k, body: { algorithm: EdDSA, allowed_client_ids: ['*'] } }
    - { put: identity/oidc/role/app, body: { key: k } }
steps:
  - { node: n1, post: auth/userpass/login/ann, body: { password: pw }, save: { mine: auth.client_token } }
  - node: n1
    get: identity/oidc/token/app
    token: mine
    expect: { status: 200, forwarded: false, matches: { data.token: '^eyJ' } }
