# The primary creates the entity, and only the first login waits for it: docs/vault/replication.md#secondary-logins
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
given:
  users: { ann: { password: pw } }
steps:
  - { hold: east->west }
  - &login
    node: west/n0
    post: auth/userpass/login/ann
    body: { password: pw }
    save: { mine: auth.client_token, entity: auth.entity_id }
    expect: { status: 200, after: 2s }
  - { node: east/n0, get: 'identity/entity/id/${entity}', expect: 200 }
  - { <<: *login, expect: { status: 200, within: 100ms } }
  - { node: west/n0, get: auth/token/lookup-self, token: mine, expect: 403 }
  - { release: east->west }
  - { wait: 1s }
  - { node: west/n0, get: auth/token/lookup-self, token: mine, expect: 200 }
  - { node: east/n0, get: auth/token/lookup-self, token: mine, expect: { status: [403, 412] } }
