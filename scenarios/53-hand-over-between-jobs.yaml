# A rotation changes a password, and three deployments read it 50 ms later on a standby. Each has logged in before that
# write, so its token asks for no newer index.
question: Does X-Vault-Index in each client help a job that reads what another job has just written?
answer:
  No. Each client sends only the indexes from its own responses, so the reader does not ask for the other job's write,
  and gets the old password with status 200. Pass the writer's index to the reader, or send the read to the active node.
topology: { standbys: 1 }
lag: 500ms
duration: 10s
given:
  policies: { app: 'path "secret/data/db" { capabilities = ["read"] }' }
  users: { deploy: { password: pw, token_policies: [app] } }
  secrets: { secret/data/db: { password: old } }
clients:
  - name: rotation
    arrival: { rate: 1/s }
    routing: active-only
    mitigation: read-your-writes
    flow:
      - { put: secret/data/db, body: { data: { password: '${session}' } }, save: { rotated: index }, hand_over: password }
  - name: own-index
    arrival: &with-each-rotation { per_hand_over: 1, ahead: 2s }
    routing: n1
    mitigation: read-your-writes
    flow:
      - { login: deploy }
      - &read { get: secret/data/db, after: password, pause: 50ms }
  - name: writers-index
    arrival: *with-each-rotation
    routing: n1
    mitigation: go
    flow: [{ login: deploy }, { get: secret/data/db, after: password, pause: 50ms, index: rotated }]
  - name: active-only
    arrival: *with-each-rotation
    routing: active-only
    flow: [{ login: deploy }, *read]
expect:
  thresholds:
    wrong_jobs{client:writers-index}: [count==0]
    wrong_jobs{client:active-only}: [count==0]
  must_happen: ['missed_hand_over_jobs{client:own-index} == 10', 'recovered_412{client:writers-index} == 10']
