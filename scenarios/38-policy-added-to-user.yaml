# A token keeps the list of policies that its user had at the login. What a policy allows is looked up at each request.
question: A user got another policy. Why does the application still get a 403?
answer:
  A token keeps the policies that its user had at login, so the application's token never gets the new policy. Log in
  again once the standbys have the change, because a login on a lagging standby still gets the old policies. Or attach
  the policy to the user's entity, which also affects existing tokens.
topology: { standbys: 1 }
lag: 1s
given:
  policies:
    app: 'path "secret/data/app" { capabilities = ["read"] }'
    db: 'path "secret/data/db" { capabilities = ["read"] }'
  users: { app: { password: pw, policies: [app] } }
  secrets: { secret/data/app: { key: value }, secret/data/db: { key: value } }
steps:
  - node: n0
    login: app
    save: { old: auth.client_token, entity: auth.entity_id }
    expect: 200
    note: the application logs in, and keeps the token
  - node: n0
    post: auth/userpass/users/app
    token: root
    body: { token_policies: [app, db] }
    save: { changed: index }
    expect: 204
    note: its user gets the policy "db"
  - { node: n0, get: secret/data/db, token: old, expect: 403, note: the token does not }
  - node: n0
    post: auth/token/renew-self
    token: old
    expect: { status: 500, error: policies have changed }
    note: and Vault no longer renews it
  - node: n1
    login: app
    index: changed
    expect: 412
    note: 'a new login, with the X-Vault-Index of the change: n1 does not have it yet'
  - node: n1
    login: app
    expect: { status: 200, body: { auth.token_policies: [app, default] } }
    note: 'the same without the index: n1 uses the old list'
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/db, expect: 403, note: 'n1 has the change now, but the token does not' }
  - node: n1
    login: app
    expect: { status: 200, body: { auth.token_policies: [app, db, default] } }
    note: a login after the change has reached n1
  - { node: n1, get: secret/data/db, expect: 200 }
  - node: n0
    post: identity/entity/id/${entity}
    token: root
    body: { policies: [db] }
    expect: 204
    note: 'Without a new login: give the policy to the entity of the user.'
  - { node: n0, get: secret/data/db, token: old, expect: 200, note: now even the old token has it }
expect:
  must_happen: [http_403 == 2, http_412 == 1]
