question: How many retries does a new token need?
lag: 300ms
duration: 2s
clients:
  - name: app
    arrival: { rate: 2/s }
    mitigation: fast-retry
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { mine: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: mine }
