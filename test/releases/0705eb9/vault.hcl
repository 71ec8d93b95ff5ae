ui = true
storage "raft" {
  path                   = "/vault/data"
  performance_multiplier = 1
}
replication {
  allow_forwarding_via_header   = true
  best_effort_wal_wait_duration = "1s"
}
