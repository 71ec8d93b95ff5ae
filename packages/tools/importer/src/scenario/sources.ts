/** Holds everything that was read from the user's files, from which the scenario is written. */

import type { AccessLog } from '@fourtwelve/explain'
import type { VaultConfig } from '@fourtwelve/files/vault-config'
import type { SavedProbe } from '@fourtwelve/probe'
import type { DialectName } from '@fourtwelve/protocol'
import type { LoggedWorkload } from '../jobs/workload.ts'
import type { LagCount } from '../lag/lag-count.ts'

export interface Sources extends LoggedWorkload {
  readonly dialect: DialectName
  readonly config: VaultConfig | null
  readonly probe: SavedProbe | null
  readonly accessLog: AccessLog | null
  /** The numbers of errors that lag has caused, or null if there is no audit log. */
  readonly lagCount: LagCount | null
  /**
   * The result of `findMissingLog`: a sentence that says why the audit log of some node seems to be missing, or null.
   */
  readonly missingLog: string | null
}
