/**
 * Tracks the writes that create a mount or a policy, to find those that the server may apply after the removal. These
 * writes carry the user's token, so revoking the run's tokens does not stop them.
 *
 * Invariant: a write with an unknown outcome stays listed until a read shows something that only this write can have
 * created.
 */

import { getOrCreate } from '@fourtwelve/protocol'
import {
  awaitLateWrites,
  encodePath,
  isQuotaRefusal,
  mayApplyLater,
  type LateWriteCheck,
} from '@fourtwelve/real-cluster'
import { systemPathOf } from '../sandbox/layout.ts'
import type { SandboxedRequest } from '../sandbox/state.ts'
import { isDoubtful, isSuccess, mayPassLater, readField, type Answer, type Operator } from './operator.ts'
import { REMOVAL_MS_MAX } from './removal.ts'

export type Created = NonNullable<SandboxedRequest['creates']>

/** Counts the writes that create one mount, or one policy with one text. A read cannot tell these writes apart. */
interface Creation {
  readonly created: Created
  readonly path: string
  /** The text of the policy, or null for a mount. */
  readonly text: string | null
  /** The number of writes of this mount or text that were applied or may be applied. */
  writes: number
  /** The number of writes of this mount or text that are in flight, or that ended with an unknown outcome. */
  unsettled: number
}

export class Creations {
  readonly #creations = new Map<string, Creation>()

  /** Records a write before it is sent, and returns a function to call with the response. */
  note(created: Created, body: SandboxedRequest['body'] | undefined): (answer: Answer) => void {
    const path = 'mount' in created ? systemPathOf(created.mount) : `sys/policies/acl/${created.policy}`
    const policy = body?.['policy']
    const text = typeof policy === 'string' ? policy : null
    const key = JSON.stringify([path, text])
    const creation = getOrCreate(this.#creations, key, () => ({ created, path, text, writes: 0, unsettled: 0 }))
    creation.writes += 1
    creation.unsettled += 1
    return (answer) => {
      if (!mayApplyLater(answer)) creation.unsettled -= 1
      if (!isSuccess(answer) && !isDoubtful(answer)) creation.writes -= 1
    }
  }

  /** Lists each mount and policy that a write may still create. */
  listUnsettled(): readonly Created[] {
    const unsettled = [...this.#creations.values()].filter((creation) => creation.unsettled > 0)
    return [...new Map(unsettled.map(({ path, created }) => [path, created])).values()]
  }

  /** Waits for a limited time until the server answers, and has applied the writes with an unknown outcome. */
  settle(operator: Operator): Promise<void> {
    return awaitLateWrites(() => this.#check(operator), performance.now() + REMOVAL_MS_MAX)
  }

  async #check(operator: Operator): Promise<LateWriteCheck> {
    let found: LateWriteCheck = 'over'
    for (const creation of this.#creations.values()) {
      if (creation.unsettled === 0) continue
      const read = await operator.sendOnce({ method: 'GET', path: encodePath(creation.path), isRepeatable: true })
      if (isQuotaRefusal(read)) return 'over'
      if (mayPassLater(read, true)) return found === 'pending' ? found : 'silent'
      const isShown = isSuccess(read) && (creation.text === null || readField(read, 'data', 'policy') === creation.text)
      if (isShown && creation.writes === 1) creation.unsettled = 0
      else found = 'pending'
    }
    return found
  }
}
