# A standby lags by three seconds, and tokens end in the last three. The invariant `convergence` expected it
# to have applied their revocation.
question: Does the cluster come to rest when tokens expire at the end of the cool-down?
topology: { standbys: 2 }
lag: 3s
server: { default_lease_ttl: 5s }
expect: { must_happen: [ operations >= 1 ] }
duration: 2s
cooldown: 6s
clients:
  - name: makes
    sessions: 3
    arrival: { closed: true, think: 100ms }
    routing: round-robin
    mitigation: none
    flow:
      - { node: n0, post: auth/token/create, body: { policies: [ default ] }, save: { mine: auth.client_token } }
