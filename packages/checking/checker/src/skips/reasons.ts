/**
 * The reasons why an invariant can skip a case. A case is skipped when the invariant applies to it but cannot decide
 * whether it holds.
 */

export const SKIP_REASONS = {
  'no-response': 'The request got no response.',
  'status-unclear': 'The response does not show whether the node accepted the token or the index.',
  'path-unclear': 'Servers differ in whether they check the token for this path.',
  'call-unknown': 'The history lacks the call of this reply, or the log was renumbered while the call was open.',
  'state-unknown': 'The history does not say which node served the request, or what that node had applied.',
  'config-unknown': 'The history does not say how the servers were configured.',
  'log-unknown': 'The history lacks this part of the log, or has not committed it yet.',
  'log-not-followed': 'The history lacks the start of the log, or an earlier violation has broken the log.',
  'log-renumbered': 'A promotion or a restored backup has renumbered the log.',
  'token-unknown': 'The history does not show how the token or its parent was created, as for the root token.',
  'token-may-have-changed': 'The token or its parent may have expired, or may have been renewed or revoked.',
  'token-without-index': 'The node may lack the token, and the token has no index that would show this.',
  'index-unknown': 'The history does not show which entry an X-Vault-Index names.',
  'secret-unknown': 'The history does not show which key in the log belongs to the path.',
  'secret-may-be-replaced': 'The secret or its mount may have been removed, so its versions may have started again.',
  'deletion-time-unclear': 'The read is within a second of the deletion of its version.',
  'cause-unknown': 'The history cannot confirm the cause that the standby gave for forwarding.',
  forwarded: 'The standby may have forwarded the request, so another node may have served it.',
  'clock-skewed': 'A clock was skewed, so the nodes may disagree about the time.',
  'reads-ahead': 'Reads can be ahead of the applied index: with Consul storage, or if a node has lost its index.',
  'switched-off': 'A switch, such as the Community edition, turns off the behavior that the invariant is about.',
  'role-may-have-changed': 'A cluster may have been promoted or demoted.',
  'not-copied-yet': 'The secondary may not have copied what the token needs.',
  'paths-filtered': 'A paths filter may hide the secret from the secondary.',
  'nodes-stay-down': 'Some nodes were killed and never restarted, so not all nodes can converge.',
  'no-majority': 'Half of the nodes or more stay down, so the others cannot make progress.',
  'nothing-written': 'The nodes agree, but no client has written since the others went down.',
  'already-violated': 'The node has left the log, which was reported before.',
} as const

export type SkipReason = keyof typeof SKIP_REASONS

/**
 * The result for a case that an invariant has not checked. It is `not-applicable` if the invariant does not apply to
 * the case, and a `SkipReason` if the invariant applies but the history has too little information to decide.
 */
export type Unchecked = 'not-applicable' | SkipReason

/** The number of cases that one invariant has skipped for one reason. */
export interface SkippedCases {
  /** The name of the invariant, or null for replies that were not passed to any invariant. */
  readonly invariant: string | null
  readonly reason: SkipReason
  readonly cases: number
}
