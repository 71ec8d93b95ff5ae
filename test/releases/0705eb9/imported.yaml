# Written by `fourtwelve import`. Next: npx fourtwelve compare FILE
# Paths and names are copied from the audit log. Read them before you share this file.
# A 412 is never in an audit log: Vault rejects the request before it logs. Look for 412s in the logs
# of your clients or your load balancer, in the metric vault_core_response_status_code, or in the
# server log with log_requests_level.
question: Which mitigation keeps these jobs from failing?
topology: { standbys: 1 } # as probed
lag: { dist: percentiles, min: 37ms, median: 45ms, p90: 53ms, p99: 53ms, max: 68ms } # as probed
lag_samples: 4 # so few samples may miss the longest lags
# The storage is raft. Ignored in the configuration: ui, storage.path.
server:
  election_timeout: 1s
  replication:
    allow_forwarding_via_header: true
    best_effort_wal_wait_duration: 1s
  version: 1.18.5+ent
guessed: [nodes] # the files do not settle this
duration: 1m40s

# In the log, these reads followed a related change. If the lag can reach `pause`, compare calls a
# mitigation safe only if it takes all reads off the standbys, or if a simulation shows that the
# request in `simulated_as` misses that change. Delete a row if its read does not need the change.
# With `own_write: true`, the write and the later request had the same token and address. If one
# process sent both, X-Vault-Index is safe, too.
unsimulated_reads:
  - { client: deploy, request: GET secret/data/*, after: POST secret/data/*, pause: 3ms, own_write: true, simulated_as: [ { client: deploy, request: "GET secret/data/release-${session}", after: "POST secret/data/release-${session}" } ] }

# The log has 5 jobs and 18 requests in 1s. Of the 18 requests in the log: 16 simulated, 2 replaced by
# similar ones, 0 left out. A job is one pass through the flow of a client. Each flow has the most
# common steps of such jobs in the log. Where pauses are lists, a job takes the value at the same
# position in each list. Where `client` is missing, the log does not name the program, so it is
# simulated without retries.
clients:
  # 4 jobs: approle login, 1 write, 2 reads, 1 expected error, reads back.
  - name: deploy
    client: hvac # by its User-Agent
    observed: { jobs: 4, old_reads: 0, missing_reads: 0 }
    arrival: { rate: 3.1/s }
    routing: random
    flow:
      - { post: auth/approle/login, token: none, body: { role_id: deploy, secret_id: example }, save: { tok: auth.client_token } }
      - { get: secret/data/registry, token: tok, pause: [ 2ms, 3ms, 3ms, 4ms ] }
      - { post: "secret/data/release-${session}", token: tok, body: { data: { value: "${session}" } }, pause: [ 3ms, 3ms, 3ms, 4ms ] } # a new key for each job
      - { get: "secret/data/release-${session}", token: tok, pause: [ 2ms, 2ms, 2ms, 3ms ] } # reads back its own write
      - { get: stand-in/sys/audit-denied, token: old, expect: 403 } # the log has this error, and does not show that lag caused it; KV stands for sys
  # 1 job: old token, 1 write.
  - name: root
    client: hvac # by its User-Agent
    arrival: { rate: 1/s, executor: poisson }
    routing: random
    flow:
      - { post: stand-in/sys/audit/file, token: old, body: { value: "${session}" } } # KV stands for sys

expect: { thresholds: { failed_jobs: [count==0], old_value_jobs: [count==0] } }

# The rest sets up what the jobs need. All policies, credentials and values in it are made up.
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: sys/policies/acl/jobs, body: { policy: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list"] } path "stand-in/sys/audit-denied" { capabilities = ["deny"] }' } }
    - { put: auth/approle/role/deploy, body: { role_id: deploy, token_policies: [ jobs ], token_ttl: 1h } }
    - { put: auth/approle/role/deploy/custom-secret-id, body: { secret_id: example } }
    - { put: secret/data/registry, body: { data: { value: old } } }
    - { put: auth/token/create, body: { id: old-token, policies: [ jobs ] } }
    - { put: sys/mounts/stand-in, body: { type: kv } }
    - { put: stand-in/sys/audit/file, body: { value: old } }
values:
  old: old-token
