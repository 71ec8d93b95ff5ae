question: How often can the Go client read with a new token on a standby that lags?
answer: Always up to 3s of lag, never above 4.5s. In between, it depends on its two random waits.
topology: { standbys: 1 }
lag: 3750ms
duration: 3s
clients:
  - name: go
    sessions: 1
    arrival: { rate: 100/s }
    mitigation: go
    flow:
      - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { node: n1, get: auth/token/lookup-self, token: tok }
expect:
  must_happen: [http_412 >= 1]
