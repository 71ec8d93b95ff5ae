# The standby checks the password. Only the token is created on the active node, by RPC, and the standby waits for it.
question: After a login on one standby, on which nodes does the new token work?
answer:
  It works on that standby and on the active node, because the login waited until the standby had the token. Other
  standbys return 412 until they have it.
topology: { standbys: 2 }
lag: { default: 300ms, n2: 1500ms }
given:
  users: { bob: { password: hunter2, policies: [default] } }
steps:
  - node: n1
    login: bob
    expect: { status: 200, forwarded: rpc, after: 300ms, within: 350ms }
  - { node: n1, get: auth/token/lookup-self, expect: { status: 200, served_by: n1 } }
  - { node: n2, get: auth/token/lookup-self, expect: 412 }
  - { wait_until: applied, node: n2 }
  - { node: n2, get: auth/token/lookup-self, expect: { status: 200, served_by: n2 } }
  - node: n1
    login: bob
    body: { password: wrong }
    expect: { status: 400, error: invalid username or password }
expect:
  must_happen: [http_412 == 1, forwarded >= 1]
