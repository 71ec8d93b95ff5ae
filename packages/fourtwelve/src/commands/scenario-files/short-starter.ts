/** The scenario that `fourtwelve init` writes. `run`, `fuzz` and `compare` accept it in both dialects. */

export const SHORT_STARTER = `# Run it:       npx fourtwelve run FILE
# Break it:     npx fourtwelve fuzz FILE
# Find a fix:   npx fourtwelve compare FILE
# All keys:     npx fourtwelve init --full full.yaml
question: Can every job read its secret right after it logs in?

dialect: vault # or openbao
topology: { standbys: 2 } # n0 is active; n1 and n2 serve reads
lag: 400ms # how far the standbys are behind; or { p50: 15ms, p99: 400ms }
network: { client: 1ms } # from a client to a node, one way
duration: 10s # simulated time

given: # what Vault holds at the start
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { ci: { password: pw, token_policies: [app] } } # try token_type: batch
  secrets: { secret/data/app: { color: blue } }

# server: { replication: { allow_forwarding_via_token: new_token } } # Vault only

clients:
  - name: app
    arrival: { rate: 2/s }
    routing: random # or active-only, sticky
    mitigation: go # retries twice; or none, or retry: { waits: [50ms, 1s] }
    flow:
      - login: ci # the later requests use its token
      - get: secret/data/app

expect:
  thresholds: { wrong_jobs: [count==0] } # fail the run if any job fails or is stale
`
