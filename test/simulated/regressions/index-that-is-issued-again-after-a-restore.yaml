# Found by fuzz --wide: the client still has index 7 from before the restore, and OpenBao's active node accepts every
# index. Its response has index 7 again, so the checker took the old value for a current one.

question: May the active node of OpenBao serve an index from before a restore?
dialect: openbao
topology: { standbys: 1 }
lag: 0s
steps:
  - { backup: true }
  - { restore: true }
  - { post: auth/token/create, node: n1, expect: 200 }
  - { post: sys/mounts/other, body: { type: kv }, node: n1, mitigation: bao-strong-shared, expect: 204 }
  - { restore: true }
  - { post: auth/token/create, node: n0, expect: 200 }
  - { post: sys/mounts/team, body: { type: kv }, node: n0, mitigation: bao-strong-shared, expect: 204 }
