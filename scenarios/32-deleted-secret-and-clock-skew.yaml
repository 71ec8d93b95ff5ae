# A deletion in KV version 2 is a time, which every node compares with its own clock.
question: A secret is deleted, but the clock of a standby is 3s behind. How long does the standby still return it?
answer:
  The standby returns the secret for another 3s, although it has applied the deletion, because it compares the deletion
  time with its own clock. A destroyed version is gone as soon as the standby has applied the change. So destroy a
  leaked secret instead of deleting it, and synchronize the clocks.
# It depends on exact times.
runtime: simulation
topology: { standbys: 2 }
lag: 100ms
given:
  secrets: { secret/data/leaked: { password: hunter2 }, secret/data/leaked-too: { password: hunter2 } }
steps:
  - { clock_skew: { node: n1, by: -3s } }
  - { node: n0, delete: secret/data/leaked, expect: 204 }
  - { node: n0, post: secret/destroy/leaked-too, body: { versions: [1] }, expect: 204 }
  - { wait: 500ms, note: 'both standbys have applied both changes' }
  - { node: n2, get: secret/data/leaked, expect: 404, note: the clock of n2 is right }
  - node: n1
    get: secret/data/leaked
    expect: { status: 200, served_by: n1, body: { data.data.password: hunter2 } }
    note: 'by the clock of n1, the deletion is in the future'
  - { node: n1, get: secret/data/leaked-too, expect: 404, note: destroyed }
  - { wait: 2600ms }
  - { node: n1, get: secret/data/leaked, expect: 404, note: three seconds after the deletion }
expect:
  must_happen: [http_404 == 3, http_412 == 0]
