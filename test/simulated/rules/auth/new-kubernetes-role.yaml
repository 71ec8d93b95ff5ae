# A standby does not know a new role: docs/vault/auth.md#kubernetes
given:
  requests:
    - { put: sys/auth/kubernetes, body: { type: kubernetes } }
    - { put: auth/kubernetes/config, body: { kubernetes_host: 'https://kubernetes.example' } }
steps:
  - { hold: n0->n1 }
  - node: n0
    put: auth/kubernetes/role/app
    body: { bound_service_account_names: [app], bound_service_account_namespaces: [default] }
    expect: { status: [200, 204] }
  - &login
    node: n1
    post: auth/kubernetes/login
    body: { role: app, jwt: malformed }
    expect: { status: 400, forwarded: false, error: invalid role name "app" }
  - { <<: *login, node: n0, expect: 403, note: the active node knows the role and goes on to check the JWT }
