# Each node counts its own failed logins, and a lock and an unlock arrive through the log: docs/vault/auth.md#unlock
given:
  users: { ann: { password: pw } }
  requests: [{ put: sys/auth/userpass/tune, body: { user_lockout_config: { lockout_threshold: '2' } } }]
topology: { standbys: 2 }
steps:
  - { node: n0, get: sys/auth/userpass, save: { mount: data.accessor } }
  - &wrong { node: n1, post: auth/userpass/login/ann, body: { password: wrong }, expect: 400 }
  - { <<: *wrong, node: n2 }
  - &right { node: n0, post: auth/userpass/login/ann, body: { password: pw }, expect: 200 }
  - { <<: *wrong, expect: { status: 400, forwarded: rpc } }
  - { <<: *right, expect: 403 }
  - { hold: n0->n1 }
  - { node: n0, post: 'sys/locked-users/${mount}/unlock/ann', expect: 204 }
  - { <<: *right, node: n1, expect: 403 }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { <<: *right, node: n1 }
