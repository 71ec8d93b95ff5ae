# The preset agent-retry stands for a Vault Agent with enforce_consistency = "always" and when_inconsistent = "retry".
question: Does Vault Agent let an unchanged client read its own write?
answer:
  Yes. The Agent remembers the index of the write, sends it with the read, and retries the 412. A client without that
  Agent gets the stale value.
given:
  secrets: { secret/data/app: { color: blue } }
steps:
  - { hold: n0->n1, for: 2s }
  - { client: app, mitigation: agent-retry, node: n0, put: secret/data/app, body: { data: { color: red } }, expect: 200 }
  - client: other
    node: n1
    get: secret/data/app
    expect: { status: 200, body: { data.data.color: blue } }
    note: without the Agent, the value is stale
  - client: app
    mitigation: agent-retry
    node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.data.color: red } }
expect:
  must_happen: [recovered_412 == 1, stale_reads == 1]
