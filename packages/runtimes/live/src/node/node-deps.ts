/** Defines what a node's thread gives to its live node. */

import type { CryptoPort, LinkId } from '@fourtwelve/protocol'
import type { NodeState } from '@fourtwelve/vault-node'
import type { Moment } from '../machine/running-time.ts'
import type { Clock } from '../machine/wall-clock.ts'
import type { NodeSetup } from '../setup/node-setup.ts'
import type { NodeStorage } from '../storage/node-storage.ts'
import type { LagNote } from './lag-notes.ts'
import type { Adoptions } from './adoptions.ts'
import type { NodeLinks } from './node-links.ts'
import type { Recorder } from './recorder.ts'

export interface LiveNodeDeps extends Pick<
  NodeSetup,
  | 'lag'
  | 'seed'
  | 'sharedClock'
  | 'firstRequest'
  | 'checkpointEvery'
  | 'awaitsStart'
  | 'auditDirectory'
  | 'allowsRemoteKeys'
  | 'pauseTimes'
  | 'lagNotes'
> {
  readonly state: NodeState
  readonly crypto: CryptoPort
  readonly storage: NodeStorage
  readonly links: NodeLinks
  readonly clock: Clock
  readonly readMoment: () => Moment
  /** `loadedAt` is read before `state` is loaded, so that stalls since then postpone the node's first timeouts. */
  readonly loadedAt: Moment
  readonly record: Recorder['record']
  readonly recordEntries: Recorder['recordEntries']
  readonly adoptions: Adoptions
  /** `onRelease` is called when a hold ends because it has reached its `rejections` limit. */
  readonly onRelease: (link: LinkId) => void
  /** `onStep` runs after each step, before the step's effects let anybody else see its result. */
  readonly onStep?: (() => void) | undefined
  readonly onLagNote: (note: LagNote) => void
}
