# Each node counts requests separately: docs/vault/system.md#rate-limits
given:
  requests: [{ put: sys/quotas/rate-limit/mounts, body: { path: secret/, rate: 1, interval: 1m } }]
steps:
  - { node: n1, get: secret/config, expect: 200 }
  - { node: n1, get: secret/config, expect: { status: 429, error: rate limit quota exceeded } }
  - { node: n0, get: secret/config, expect: 200 }
