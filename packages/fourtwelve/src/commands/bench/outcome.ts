/** Defines what the benchmarks of the fixed job and of a file have in common. */

import type { ForwardingOptions, JsonRow } from '@fourtwelve/benchmark'
import type { Mitigation } from '@fourtwelve/comparison'
import type { Setting } from '@fourtwelve/scenario'
import type { Screen } from '@fourtwelve/text'

export interface BenchFlags extends ForwardingOptions {
  readonly mitigation?: readonly Mitigation[]
  readonly set?: readonly Setting[]
  readonly out: string
  readonly strict?: true
  readonly verbose?: true
  readonly json?: true
  readonly csv?: true
}

export interface BenchDeps {
  readonly onStage: (name: string) => void
  /** Writes a file into the directory of `--out`, and returns its path. */
  readonly write: (name: string, text: string) => string
}

export interface Outcome {
  readonly screen: Screen
  readonly rows: readonly JsonRow[]
  readonly whyInvalid: string | undefined
  /** Maps each mitigation that has no row to the reason. */
  readonly notApplicable: Readonly<Record<string, string>>
  /** This command repeats the benchmark. */
  readonly command: string
}
