# After each write, Terraform reads the result. Its Vault provider sends X-Vault-Index with that since version 3.0.
question: Why does Terraform say of a new Vault resource that it "was present, but now absent"?
answer:
  Terraform read the new resource back from a lagging standby, and got a 404. After an update, such a read returns the
  old values. Use version 3.0 or later of the Vault provider, which sends X-Vault-Index, so that the standby returns 412
  and the provider retries. Users of those versions still report the error for new identity aliases, which fourtwelve
  does not reproduce. For an entity alias, raise max_retries_ccc. For other aliases, point Terraform at the active node.
topology: { standbys: 1 }
lag: 1s
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
steps:
  - { client: provider-2, node: n0, put: auth/approle/role/app, body: { token_ttl: 10m }, expect: 204 }
  - client: provider-2
    node: n1
    get: auth/approle/role/app
    expect: { status: 404, served_by: n1 }
    note: 'Terraform reports "was present, but now absent".'
  - { wait_until: applied, node: n1 }
  - { client: provider-2, node: n0, put: auth/approle/role/app, body: { token_ttl: 20m }, expect: 204 }
  - client: provider-2
    node: n1
    get: auth/approle/role/app
    expect: { status: 200, served_by: n1, body: { data.token_ttl: 600 } }
    note: 'The old value, 10m: the next plan has the same change again.'
  - client: provider-3
    node: n0
    put: auth/approle/role/app
    mitigation: read-your-writes
    body: { token_ttl: 30m }
    expect: 204
  - client: provider-3
    node: n1
    get: auth/approle/role/app
    mitigation: read-your-writes
    expect: { status: 200, served_by: n1, body: { data.token_ttl: 1800 } }
    note: 'The new value, 30m. The first attempt got a 412.'
expect:
  must_happen: [http_404 == 1, http_412 == 1]
