# Found in review: response-matches-log confused the deletions of two secrets, because a renumbered log has many secrets in
# one entry.

question: After a promotion, is a deleted secret confused with another one?
topology: { standbys: 1 }
lag: 50ms
duration: 1s
cooldown: 2s
given:
  secrets: { secret/data/a: { v: 1 }, secret/data/b: { v: 1 }, secret/data/z: { v: 1 } }
steps:
  - { node: n0, delete: secret/data/a, expect: 204 }
  - { node: n0, get: secret/data/b, expect: 200 }
  - { promote: true }
  - { wait_until: active }
  - { node: n0, put: secret/data/c, body: { data: { v: 1 } }, expect: 200 }
  - { node: n0, get: secret/data/b, expect: 200 }
  - { node: n0, get: secret/data/a, expect: 404 }
