# Found by fuzz --wide: the active node of a secondary stepped down while a response waited for the copy of its write,
# and the response named an entry that was not committed.

question: Is the index of a response committed if the secondary steps down before it has copied the write?
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
lag: { links: { east->west: 400ms } }
duration: 2s
steps:
  - { node: east/n0, put: secret/data/first, body: { data: { v: 1 } }, expect: 200 }
  - { slow_disk: { node: west/n1, by: 3s } }
  - { wait: 450ms }
  - { hold: east->west }
  - { node: west/n0, put: secret/data/second, body: { data: { v: 1 } }, save: { written: index }, expect: 200 }
faults:
  - { at: 500ms, do: step-down, target: west/n0 }
