# Found by `fuzz`: response-matches-log expected a 404 for a deleted secret, from a standby whose clock is behind.

question: Is a deleted secret that a standby still returns, because its clock is behind, a violation?
seed: 776870
topology: { standbys: 1 }
lag: 0s
steps:
  - { clock_skew: { node: n1, by: -3s } }
  - { put: secret/data/app, node: n1, body: { data: { v: 3 } } }
  - { delete: secret/data/app, node: n1 }
  - { get: secret/data/app, node: n1, expect: 200 }
