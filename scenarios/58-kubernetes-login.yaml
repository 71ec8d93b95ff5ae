# Copy this file for pods that log in with their service account. fourtwelve never contacts kubernetes_host, and checks
# no signature without pem_keys. Keep the JWT: the simulated clock starts on 2026-01-01, when one of today is not yet valid.
question: Can a pod read a secret right after its Kubernetes login?
answer: >-
  Yes, if its client retries. The read gets a 412 when it reaches a standby that does not have the new token yet.
topology: { standbys: 2 }
lag: 300ms
duration: 10s
platform: kubernetes
values:
  # This JWT belongs to the service account `app` in the namespace `prod`. It is valid from 1970 to 2100.
  jwt: eyJhbGciOiJSUzI1NiJ9.eyJhdWQiOlsidmF1bHQiXSwiaWF0IjoxLCJuYmYiOjEsImV4cCI6NDEwMjQ0NDgwMCwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJwcm9kIiwic2VydmljZWFjY291bnQiOnsibmFtZSI6ImFwcCIsInVpZCI6IjEifX19.none
given:
  policies: { app: 'path "secret/data/db" { capabilities = ["read"] }' }
  secrets: { secret/data/db: { password: abc } }
  requests:
    - { put: sys/auth/kubernetes, body: { type: kubernetes } }
    - { put: auth/kubernetes/config, body: { kubernetes_host: 'https://kubernetes.invalid' } }
    - put: auth/kubernetes/role/app
      body:
        bound_service_account_names: [app]
        bound_service_account_namespaces: [prod]
        audience: vault
        token_policies: [app]
        token_ttl: 20m
clients:
  - name: pod
    arrival: { rate: 2/s }
    routing: random # Use `sticky` if a pod keeps its connection to the Service.
    mitigation: go # Use `none` for a client without retries, such as hvac or curl.
    flow:
      - post: auth/kubernetes/login
        token: none
        body: { role: app, jwt: '${jwt}' }
        save: { mine: auth.client_token }
      - { get: secret/data/db, token: mine }
expect:
  thresholds: { wrong_jobs: [count==0] }
  must_happen: [jobs >= 1]
