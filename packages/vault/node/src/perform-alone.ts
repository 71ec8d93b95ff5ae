/** Performs the effects of a temporary node that has no peers and no disk, so that its writes are committed at once. */

import type { CryptoPort, Micros, ServedReply, WalEntry } from '@fourtwelve/protocol'
import type { NodeState } from './state/node-state.ts'
import type { Effect } from './state/turn.ts'
import { step } from './step.ts'

interface Performed {
  readonly entries: WalEntry[]
  readonly replies: ServedReply[]
}

/** Adds what the node writes and replies to `performed`, and returns that object. */
export function performAlone(
  node: NodeState,
  effects: readonly Effect[],
  now: Micros,
  crypto: CryptoPort,
  performed: Performed = { entries: [], replies: [] },
): Performed {
  const perform = (next: readonly Effect[]): void => void performAlone(node, next, now, crypto, performed)
  for (const effect of effects) {
    if (effect.kind === 'append') {
      performed.entries.push(...effect.entries)
      perform(step(node, { kind: 'persisted', through: node.raft.log.lastIndex }, now, crypto))
    } else if (effect.kind === 'reply') performed.replies.push(effect.response)
    else if (effect.kind === 'continue') perform(step(node, { kind: 'continue' }, now, crypto))
  }
  return performed
}
