/**
 * Gives an apply gate the lag and the faults of the link that its node follows. Both runtimes use this gate to decide
 * when an entry is due (docs/vault/replication.md#due-time).
 */

import { micros, type LinkId, type Micros, type WalIndex } from '@fourtwelve/protocol'
import type { ActiveFaults } from './active-faults.ts'
import { createApplyGate, type ApplyGate } from './lag/apply-gate.ts'
import { constantLag, linkSeed } from './lag/lag-model.ts'
import { lagOfLink, type LagPlan } from './lag/lag-plan.ts'

export interface LinkGate extends ApplyGate {
  /**
   * Moves the gate to a link. The entries after `released` keep their commit times, and get that link's lag, spike and
   * hold.
   */
  follow(link: LinkId, released: WalIndex, now: Micros): void
  follows(link: LinkId): boolean
}

export function createLinkGate(plan: LagPlan, seed: number, faults: ActiveFaults): LinkGate {
  const gate = createApplyGate(constantLag(micros(0)), seed)
  let followed: LinkId | null = null
  return {
    ...gate,
    follows: (link) => link === followed,
    follow(link, released, now) {
      followed = link
      gate.skip(released)
      gate.delay(faults.get('spike', link)?.add ?? micros(0))
      gate.setLag(faults.get('lag', link)?.lag ?? lagOfLink(plan, link), now, linkSeed(seed, link))
      if (faults.get('hold', link) === undefined) gate.release()
      else gate.hold()
    },
  }
}
