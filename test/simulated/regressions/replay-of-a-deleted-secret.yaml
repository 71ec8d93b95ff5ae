# Found in review: the mirror of replay-after-promotion: a deleted secret was reported as never deleted.

question: After a promotion, is a deleted secret taken for a living one?
topology: { standbys: 1 }
lag: 50ms
duration: 1s
cooldown: 2s
given:
  secrets: { secret/data/a: { v: 1 }, secret/data/b: { v: 1 } }
steps:
  - { node: n0, delete: secret/data/b, expect: 204 }
  - { promote: true }
  - { wait_until: active }
  - { node: n0, put: secret/data/c, body: { data: { v: 1 } }, expect: 200 }
  - { node: n0, get: secret/data/b, expect: 404 }
  - { node: n0, get: secret/data/a, expect: 200 }
