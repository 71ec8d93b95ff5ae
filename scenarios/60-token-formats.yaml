# Tokens have had these formats since Vault 1.10. Scenario 59 shows an older one.
question: Which prefixes and lengths do tokens have since Vault 1.10?
answer:
  A service token begins with "hvs.", has at least 95 characters, and shows no suffix for its namespace. A root token
  has 28 characters. A batch token begins with "hvb.", and keeps the suffix.
crypto: real
given:
  requests: [{ put: sys/namespaces/team }]
steps:
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    expect: { matches: { auth.client_token: '^hvs\.[\w-]{91,251}$' } }
    note: a service token has 95 to 255 characters
  - node: n0
    post: team/auth/token/create
    body: { policies: [default] }
    save: { of_team: auth.client_token }
    expect: { matches: { auth.client_token: '^hvs\.[\w-]{91,251}$' } }
    note: in a namespace, it has no second dot
  - node: n0
    get: team/auth/token/lookup-self
    token: of_team
    expect: { body: { data.namespace_path: team/ } }
    note: a lookup shows the namespace
  - node: n0
    post: auth/token/create
    body: { policies: [root] }
    expect: { matches: { auth.client_token: '^hvs\.\w{24}$' } }
    note: a root token stays short
  - node: n0
    post: team/auth/token/create
    body: { policies: [default], type: batch }
    expect: { matches: { auth.client_token: '^hvb\.[\w-]{24,}\.\w+$' } }
    note: a batch token ends with the ID of its namespace
expect:
  must_happen: [ok == 5]
