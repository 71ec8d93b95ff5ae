/** Defines what the benchmarks of the fixed job and of a file have in common. */

import type { ForwardingOptions, JsonRow } from '@fourtwelve/benchmark'
import type { Mitigation } from '@fourtwelve/comparison'
import type { Setting, Unmet } from '@fourtwelve/scenario'
import type { Screen } from '@fourtwelve/text'
import { type Result } from '@fourtwelve/checker'

export interface BenchFlags extends Omit<ForwardingOptions, 'standbys'> {
  readonly standbys?: readonly number[]
  readonly seed?: number
  readonly check?: true
  readonly byClient?: true
  readonly mitigation?: readonly Mitigation[]
  readonly set?: readonly Setting[]
  readonly out: string
  readonly strict?: true
  readonly verbose?: true
  readonly json?: true
  readonly csv?: true
  readonly markdown?: true
}

export interface BenchDeps {
  readonly onStage: (name: string) => void
  /** The benchmark calls this whenever further rows are finished. `summarize` returns the outcome so far. */
  readonly onRows: (summarize: () => Outcome) => void
}

export interface Outcome {
  /**
   * The screen shows no findings. Its verdict says what a pass means. With `--markdown`, it has no colors, and its
   * results are in Markdown.
   */
  readonly screen: Omit<Screen, 'warnings' | 'notes'>
  readonly result: Result
  readonly rows: readonly JsonRow[]
  readonly whyInvalid: string | undefined
  /** Maps each mitigation that has no row to the reason. */
  readonly notApplicable: Readonly<Record<string, string>>
  /** `unmet` has the conditions of the file that some run has not met. The fixed job has none. */
  readonly unmet?: readonly Unmet[]
  /** This command repeats the benchmark. */
  readonly command: string
  /** Maps the path of each file for `--out` to its text. */
  readonly files: Readonly<Record<string, string>>
}
