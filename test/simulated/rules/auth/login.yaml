# A standby checks credentials against its own data: docs/vault/auth.md#login, docs/vault/auth.md#new-user
given:
  users: { ann: { password: old } }
steps:
  - { hold: n0->n1 }
  - { node: n0, post: auth/userpass/users/ann/password, body: { password: new }, expect: 204 }
  - { node: n0, post: auth/userpass/users/bob, body: { password: pw }, expect: 204 }
  - { node: n1, post: auth/userpass/login/bob, body: { password: pw }, expect: { status: 400, forwarded: false } }
  - { node: n1, post: auth/userpass/login/ann, body: { password: new }, expect: { status: 400, forwarded: false } }
  - node: n1
    post: auth/userpass/login/ann
    body: { password: old }
    expect: { status: 200, served_by: n1, forwarded: rpc, after: 2s, warning: Timeout hit while waiting }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, post: auth/userpass/login/bob, body: { password: pw }, expect: 200 }
