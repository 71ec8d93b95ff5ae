# Copy this file for CI jobs that log in with a JWT, as on GitLab or GitHub. Keep its key and its JWT: a simulation
# cannot fetch a jwks_url, and its clock starts on 2026-01-01, when a JWT of today is not yet valid.
question: Can a CI job read a secret right after its JWT login?
answer: >-
  Yes, if its client retries. The read gets a 412 when it reaches a standby that does not have the new token yet.
topology: { standbys: 2 }
lag: 300ms
duration: 10s
values:
  # The claims are sub: project and aud: vault. The JWT is valid from 1970 to 2100.
  jwt: eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9.eyJhdWQiOiJ2YXVsdCIsInN1YiI6InByb2plY3QiLCJpYXQiOjEsIm5iZiI6MSwiZXhwIjo0MTAyNDQ0ODAwfQ.jp4EFkfl_TQnwV3Z6goHz3E89Pf92t6gjcVeFCevDYpZ6QnFMKeV5AhdskYT3iQ8JDNVtHTXHQ5BiL9upCkjNRo7wUJv2-WNM1AITlfPeEE-53JlhgLEkMzSfgiMdR0TvigUMxa77olH8K4m-d2gOD_43KQLhEWCLECeTTFtMPmWiSaTLynofRgkSikgRZfBrhfkxY5lp6e0RvVJ6CI3KcPBeRBlLbhzqbv5cEDWCigWP6jBstdd1k5v9GAM8UdjKbxJMgV6si7_m-hMUqc4rdUnNTfCUzUlpcvLhlGVk3e0mkoj7Y_fsKRMeJOHLVkGMLG1LjCiYrqPWWusCF8BzQ
given:
  policies: { ci: 'path "secret/data/deploy" { capabilities = ["read"] }' }
  secrets: { secret/data/deploy: { key: abc } }
  requests:
    - { put: sys/auth/jwt, body: { type: jwt } }
    - put: auth/jwt/config
      body:
        jwt_validation_pubkeys:
          - |
            -----BEGIN PUBLIC KEY-----
            MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAwevIzFMecw4kyxkfvS62
            lV0SsDxQ6qFLDGEgqHAfUaQUTqtkWMSAwujrkMBIaJwTEucIsNqeadh6MkttrkZj
            Cyj0sJqSgMs7Y+5nHd0NSH74EzNSwEwDJ7cjC6F9tQad+Xwr+acdJljFBw8lhb6J
            qsqXh8J1PoBWqrwRSf3zDMOcHvUbRTDFGzzYY+Kp1cx/Afh71d391iHlp4V9+tER
            86R/204gRkvuvaLKktaujo5/VLOfiBIV6NtfqoD7hwCaXY791JJfFwsANUon7FVr
            89ZZQs0gn8IjCvfhcfYczG8fpolNjp9nmfuuo7wg2URBIRuaPZL8arLA2qn8ViEX
            3QIDAQAB
            -----END PUBLIC KEY-----
    - put: auth/jwt/role/ci
      body: { role_type: jwt, user_claim: sub, bound_audiences: [vault], token_policies: [ci], token_ttl: 20m }
clients:
  - name: ci
    arrival: { rate: 2/s }
    routing: random
    mitigation: go # Use `none` for a client without retries, such as hvac or curl.
    flow:
      - { post: auth/jwt/login, token: none, body: { role: ci, jwt: '${jwt}' }, save: { mine: auth.client_token } }
      - { get: secret/data/deploy, token: mine }
expect:
  thresholds: { wrong_jobs: [count==0] }
  must_happen: [jobs >= 1]
