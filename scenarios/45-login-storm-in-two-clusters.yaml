# Tokens stay in their cluster, so each cluster stores its own. Users and their entities are replicated.
question: CI jobs in two clusters log in all at once. How much of it does the primary have to write?
answer:
  The primary writes only the entity of a user who logs in for the first time. In the secondary, that first login waits
  until the entity has been replicated back. All other logins in the secondary are as fast as in the primary, because
  each cluster stores its own tokens.
duration: 4s
cooldown: 2s
topology:
  clusters:
    east: { standbys: 1 }
    west: { standbys: 1 }
lag: { default: 20ms, links: { east->west: 400ms } }
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users:
    east-ci: { password: pw, token_policies: [app] }
    west-ci: { password: pw, token_policies: [app] }
  secrets: { secret/data/app: { color: green } }
clients:
  - name: east
    arrival: { rate: 50/s }
    flow:
      - { login: east-ci }
  - name: west
    cluster: west
    arrival: { rate: 50/s }
    flow:
      - { login: west-ci }
expect:
  thresholds:
    'unexpected{client:east}': ['count==0']
    'unexpected{client:west}': ['count==0']
    'latency{client:west}': ['med<50ms', 'max<1s']
  live:
    thresholds:
      'unexpected{client:east}': ['count==0']
      'unexpected{client:west}': ['count==0']
  must_happen: [operations >= 350]
