# Encrypting and decrypting write nothing, so a performance standby does both with the versions of a key that it has.
question: Why does transit fail to decrypt with "encryption key not found" or "version is too new"?
answer:
  The standby has not yet applied the creation or rotation of the key. It returns 400, which clients do not retry. Send
  the X-Vault-Index from the creation or rotation to get a 412 instead, or decrypt on the active node. A service that
  receives only the ciphertext does not have that index, so make it retry these two errors.
topology: { standbys: 1 }
lag: 2s
server:
  replication: { allow_forwarding_via_header: true }
given:
  requests:
    - { put: sys/mounts/transit, body: { type: transit } }
steps:
  - { node: n0, post: transit/keys/orders, expect: 200 }
  - &encrypt
    node: n0
    post: transit/encrypt/orders
    body: &blue { plaintext: Ymx1ZQ== }
    save: { sealed: data.ciphertext }
    expect: 200
  - node: n1
    post: transit/decrypt/orders
    body: &sealed { ciphertext: '${sealed}' }
    expect: { status: 400, error: encryption key not found, served_by: n1 }
    note: n1 does not have the new key yet
  - { wait_until: applied, node: n1 }
  - { node: n1, post: transit/decrypt/orders, body: *sealed, expect: { status: 200, body: { data.plaintext: Ymx1ZQ== } } }
  - &rotate { node: n0, post: transit/keys/orders/rotate, save: { rotated: index }, expect: 200 }
  - *encrypt
  - node: n1
    post: transit/decrypt/orders
    body: *sealed
    expect: { status: 400, error: 'invalid ciphertext: version is too new', served_by: n1 }
    note: n1 has only version 1
  - node: n1
    post: transit/encrypt/orders
    body: *blue
    expect: { status: 200, body: { data.key_version: 1 } }
    note: and it still encrypts with that version
  - node: n1
    post: transit/decrypt/orders
    forward: true
    body: *sealed
    expect: { status: 200, served_by: n0 }
    note: 'Way out 1: the active node decrypts.'
  - *rotate
  - *encrypt
  - node: n1
    post: transit/decrypt/orders
    index: rotated
    mitigation: go
    body: *sealed
    expect: { status: 200, served_by: n1, body: { data.plaintext: Ymx1ZQ== } }
    note: 'Way out 2: with the index of the rotation, the request got 412, and the Go client retried it.'
expect:
  must_happen: [http_400 == 2, http_412 >= 1]
