# A standby compares cas with its own version of the secret: docs/vault/secrets.md#kv2-cas
given:
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 2 } } }
  - &cas
    node: n1
    put: secret/data/app
    body: { options: { cas: 2 }, data: { v: 3 } }
    expect: { status: 400, forwarded: false, error: check-and-set parameter did not match the current version }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { <<: *cas, expect: 200 }
