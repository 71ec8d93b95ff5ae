# A standby accepts the credentials, and the active node refuses the token: docs/vault/auth.md#disabled-mount
given:
  users: { ann: { password: pw } }
steps:
  - { hold: n0->n1 }
  - { node: n0, delete: sys/auth/userpass, expect: 204 }
  - node: n1
    post: auth/userpass/login/ann
    body: { password: pw }
    expect: { status: 500, forwarded: rpc, error: invalid mount accessor "auth_userpass_ }
