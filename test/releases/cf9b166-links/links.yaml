question: Does a new token work on standbys that have their own lags?
topology: { standbys: 2 }
lag: { default: 0s, links: { n0->n1: 10ms, n0->n2: 20ms } }
duration: 10s
given:
  requests: [{ put: auth/token/roles/ci, body: { allowed_policies: [default] } }]
clients:
  - name: app
    arrival: { rate: 2/s }
    routing: random
    flow:
      - { post: auth/token/create/ci, node: n0, save: { mine: auth.client_token } }
      - { get: auth/token/lookup-self, token: mine, pause: 100ms }
