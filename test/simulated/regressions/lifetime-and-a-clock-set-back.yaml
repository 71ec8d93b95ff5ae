# Found by fourtwelve fuzz with seed 66, and shrunk: a false violation of token-lifetime. The invariant measured an explicit
# maximum in real time, but the node measures it by its own clock, which was three seconds ahead.

question: Does the law lifetime hold when a clock that was ahead is set back before a renewal?
seed: 66
topology: { standbys: 1 }
lag: 0s
expect: { must_happen: [ operations >= 1 ] }
steps:
  - { clock_skew: { node: n0, by: 3s }, for: 1s }
  - { post: auth/token/create, node: n0, body: { explicit_max_ttl: 3s }, save: { t3: auth.client_token } }
  - { wait: 1500ms }
  - { post: auth/token/renew-self, node: n0, token: t3 }
