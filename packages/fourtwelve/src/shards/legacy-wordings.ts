/**
 * The bundled scenarios whose wording differed in 1.2.0 or 1.3.0. The digests of those releases cover the wording, so
 * it is needed to recognize their parts. If you reword a scenario, test/releases/bundled-parts.slow.test.ts fails until
 * its former wording is in this list.
 */

export interface LegacyWording {
  readonly file: string
  readonly question?: string
  readonly answer: string
  /** The line number of each row of `given`, in the order of the parsed scenario. Only sweeps need them. */
  readonly givenLines?: readonly number[]
  /** A check that was added later, and that no run can fail. */
  readonly addedCheck?: string
}

export const LEGACY_WORDINGS: readonly LegacyWording[] = [
  {
    file: '02-new-token-forwarding.yaml',
    answer:
      'Yes, on the first attempt. The cost is latency: a forwarded response waits until the standby has caught up.',
  },
  {
    file: '03-read-your-writes.yaml',
    answer:
      'Without it, the standby returns the old version with status 200. With it, the standby returns 412 until it has the write, or forwards the request.',
  },
  {
    file: '07-batch-token-on-every-node.yaml',
    answer:
      'Yes, even if a standby created it, because nothing is stored. In exchange it cannot be renewed or revoked, and has no cubbyhole.',
  },
  {
    file: '09-root-token-without-index.yaml',
    answer:
      'No, it returns 403. Without an index it cannot distinguish a new token from an invalid one, and clients do not retry.',
  },
  {
    file: '10-write-wait-timeout.yaml',
    answer: 'It succeeds after two seconds, with a warning about stale reads. Reads on that standby are stale.',
  },
  {
    file: '11-retry-budget.yaml',
    answer: "Not with the Go client's default of two retries. Four retries are enough, and take six to nine seconds.",
  },
  {
    file: '12-renewal-on-lagging-standby.yaml',
    answer:
      "Yes, it returns 403 from the old expiry time until it has applied the renewal. It is not a 412, because the standby has applied the token's own index.",
  },
  {
    file: '13-login-storm-service-vs-batch.yaml',
    answer:
      "They avoid all 412s, all storage writes after a user's first login, and the wait for replication of the token. With AppRole, JWT or Kubernetes, a login still writes and waits if it changes the metadata of its alias.",
    givenLines: [13, 15, 16, 17],
    addedCheck: 'failed_jobs{client:service} rate<=1',
  },
  {
    file: '14-consul-storage.yaml',
    answer: 'Not since Vault 1.10.5. Requests with X-Vault-Index still get a 412, because the advertised index lags.',
  },
  {
    file: '16-forwarding-headers.yaml',
    answer:
      'A client can request it if the server has allow_forwarding_via_header. Otherwise every node rejects the header with 400, including the active node.',
  },
  {
    file: '18-limited-use-tokens.yaml',
    answer:
      'Only the active node counts uses, so the count is exact. A 403 costs a use, but a 412 does not. On a standby, each use takes as long as the lag, up to two seconds.',
  },
  {
    file: '19-lag-idle-vs-busy.yaml',
    answer:
      'It lags more when the cluster is idle. A single write through a standby takes 50 to 100ms, because it waits for a timer on the active node. Under load, it waits only for the next write.',
  },
  {
    file: '20-policy-change-on-standby.yaml',
    answer:
      'The old policy applies, so the standby still allows what was removed, and denies what was added. With the X-Vault-Index of the change, it returns 412 instead.',
  },
  {
    file: '21-partitioned-standby.yaml',
    answer:
      'For one to three election timeouts, it returns stale data, and 412 for newer indexes. Writes are redirected to the active node with 307, or fail with 500. After that, every request is redirected. When the partition heals, the standby catches up by itself.',
  },
  {
    file: '22-step-down-under-load.yaml',
    answer:
      "Writes are unavailable for about 600ms, and a standby can redirect them for a second longer. Requests hang, then fail with 500 or are redirected to a node that is no longer active. The Go client's retries save almost every write; it gives up at a second redirect. Tokens and indexes stay valid.",
    givenLines: [16],
    addedCheck: 'failed_jobs rate<=1',
  },
  {
    file: '23-active-node-crash.yaml',
    answer:
      "No acknowledged write is lost, even if no standby had applied it. Writes are unavailable for about ten seconds, or two election timeouts. Standbys redirect them to the crashed node. The Go client's two retries end long before that.",
    givenLines: [19],
    addedCheck: 'failed_jobs rate<=1',
  },
  {
    file: '24-isolated-active-node.yaml',
    answer:
      'Reads work for half an election timeout. Then every request fails with 500, including pending writes. The other nodes elect a new leader. When the partition heals, the old one becomes a standby and discards its uncommitted writes.',
    givenLines: [17],
    addedCheck: 'failed_jobs{client:left-behind} rate<=1',
  },
  {
    file: '26-clock-skew-at-expiry.yaml',
    answer:
      'The one that is ahead rejects it three seconds early, with 403. The one that is behind accepts a service token until it has applied the revocation, and a batch token for three more seconds, because batch tokens are never revoked.',
  },
  {
    file: '27-old-tokens-after-promotion.yaml',
    answer:
      'Yes, immediately and on every node. An old X-Vault-Index has no epoch, so it causes 412 on every node until the new log reaches that index, or the client discards it.',
    givenLines: [15],
  },
  {
    file: '28-old-index-checked-after-promotion.yaml',
    answer:
      'Every node returns 412 for every old token, also the active node, and retries do not help. Clients have to log in again.',
    givenLines: [14, 15, 16],
  },
  {
    file: '29-health-check-drops-standbys.yaml',
    answer:
      'There are no 412s, but the active node serves every request, and clients wait in its queue. With standbys, about one request in seven gets a 412, and each costs the Go client 1.0 to 1.5s.',
    givenLines: [14, 15, 16],
    addedCheck: 'failed_jobs{client:all} rate<=1',
  },
  {
    file: '30-rolling-restart-under-load.yaml',
    answer:
      "With the Go client's retries, almost all requests succeed, but some take a few seconds. Without retries, about one request in five fails. Writes stop only for the step-down, because the active node is never killed.",
    givenLines: [14, 15, 16],
  },
  {
    file: '31-random-faults.yaml',
    answer:
      'No. Some requests fail, and some get no response. After the last fault all nodes have the same log, with every acknowledged write.',
    givenLines: [15, 16, 17],
    addedCheck: 'failed_jobs >= 0',
  },
  {
    file: '32-deleted-secret-and-clock-skew.yaml',
    answer:
      'It returns the secret for 3s more, although it has applied the deletion. A destroyed version is gone as soon as the standby has applied the destruction. So destroy a secret that has leaked, and synchronize the clocks.',
  },
  {
    file: '33-approle-on-lagging-standby.yaml',
    answer:
      'A standby has not applied the secret id yet. Do not retry, because five failures lock the role for 15 minutes. Log in on the active node, or send the X-Vault-Index of the secret id. Then the standby returns 412, which is safe to retry. To end a lock early, use sys/locked-users.',
  },
  {
    file: '34-lag-in-sys-health.yaml',
    answer:
      'replication_primary_canary_age_ms in sys/health of the standby is the lag, plus up to a second. It assumes that the clocks agree. If they do not, clock_skew_ms is not 0.',
  },
  {
    file: '35-lost-keys-in-a-secret.yaml',
    answer:
      'A job read an old version on a standby, added its key, and overwrote the newer version. Vault rejects such a write if it has options.cas, the version that was read. A PATCH needs no read.',
  },
  {
    file: '36-terraform-reads-back-too-early.yaml',
    answer:
      'A standby that lags returned 404 for the resource, or its old values after a change. With X-Vault-Index, the standby returns 412 instead, and the provider retries. So use version 3.0 of the provider, or a newer one. Even those versions have lost new identity aliases, which is not simulated. For an entity alias, raise max_retries_ccc; otherwise use the active node.',
  },
  {
    file: '37-terraform-403-in-long-apply.yaml',
    answer:
      "The token of the login expired, and Vault revoked Terraform's child token with it, although that had time left. Set token_ttl for the login and max_lease_ttl_seconds in the provider (20 minutes by default) to more than the apply takes.",
  },
  {
    file: '38-policy-added-to-user.yaml',
    answer:
      "Its token is older than the change, and never gets the policy. Log in again, but not at once, because a standby that lags uses the user's old policies. Or give the policy to the user's entity, which counts for existing tokens, too.",
  },
  {
    file: '40-token-ends-despite-renewal.yaml',
    answer:
      'It has reached its maximum TTL. Log in again before that, or use a periodic token (token_period), which has no maximum. A batch token cannot be renewed at all.',
  },
  {
    file: '41-stop-a-leaked-batch-token.yaml',
    answer:
      'It cannot be revoked. If it is from a login, disable the entity of the user. If another token created it, revoke that one. Standbys accept the batch token until they have applied the change.',
  },
  {
    file: '42-credentials-after-the-token.yaml',
    answer:
      'Yes, if it is a service token. The credentials of a batch token are revoked with its parent. If it has no parent, as after a login, they last until the batch token expires. To end them earlier, revoke the lease.',
  },
  {
    file: '45-login-storm-in-two-clusters.yaml',
    answer:
      'The primary writes only the entity of a user who logs in for the first time. That login waits until the secondary has a copy. All other logins are as fast as in the primary, because each cluster writes its own tokens.',
    givenLines: [14, 16, 17, 18],
  },
  {
    file: '46-connection-between-clusters-lost.yaml',
    answer:
      'Logins work, and reads return the secrets as they were. Writes to secrets fail with 500. When the connection is back, the secondary catches up by itself.',
    givenLines: [14, 15, 16],
  },
  {
    file: '48-promotion-of-a-secondary.yaml',
    answer:
      'Writes to secrets fail in both clusters, from the demotion until the promotion. Reads continue. A write that the secondary has not received before the demotion is lost, even though it was acknowledged, and the result lists it. So stop all writers first.',
    givenLines: [15],
  },
  {
    file: '49-new-transit-key-on-standby.yaml',
    answer:
      'A standby has not applied the new key, or its rotation, yet. It returns 400, which clients do not retry. Send the X-Vault-Index of that write to get a 412 instead, or decrypt on the active node. A service that got only the ciphertext has no such index, so let it retry these two errors.',
  },
  {
    file: '50-openbao-refuses-a-correct-cas.yaml',
    answer:
      'A standby that lags compares cas with its own old version, and answers 400 without asking the active node. With the X-Vault-Index of the last write and forward-active-node, the same write succeeds.',
  },
  {
    file: '51-openbao-lost-update.yaml',
    answer:
      'Yes, because the standby confirms the write and then returns the old version, so the next write drops the first key. Every status is 200. Send X-Vault-Index with forward-active-node, so that the read sees the write.',
  },
  {
    file: '52-openbao-await-state.yaml',
    answer:
      'Only for about 25 ms by default, which is less than the lag of a healthy standby. Then it returns 429. Raise consistency_max_index_wait, or send forward-active-node as a second line of the header.',
  },
  {
    file: '53-hand-over-between-jobs.yaml',
    answer:
      "No, because the reader remembers only the indexes of its own responses, so it gets the old password with status 200. Pass the writer's index to the reader, or send the read to the active node.",
    givenLines: [11, 12, 13],
  },
]
