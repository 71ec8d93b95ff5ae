/** Defines what the benchmarks of the fixed job and of a file have in common. */

import type { ForwardingOptions, JsonRow } from '@fourtwelve/benchmark'
import type { Axis, Mitigation } from '@fourtwelve/comparison'
import type { Sheet } from '@fourtwelve/report'
import type { Setting, Unmet } from '@fourtwelve/scenario'
import type { Screen } from '@fourtwelve/text'
import { type Result } from '@fourtwelve/checker'
import type { BaselineComparison, Origin, Sample } from '@fourtwelve/verdict'
import type { Source, SourceFlags } from '../../baselines/source.ts'
import type { BaselineFlags } from '../../inputs/baseline.ts'

export interface BenchFlags extends Omit<ForwardingOptions, 'standbys'>, BaselineFlags {
  readonly standbys?: readonly number[]
  readonly seed?: number
  readonly check?: true
  readonly byClient?: true
  readonly mitigation?: readonly Mitigation[]
  readonly over?: readonly Axis[]
  readonly set?: readonly Setting[]
  readonly out: string
  readonly report?: string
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

interface RowSample {
  readonly sample: Sample
  readonly simulated_sample: Sample | null
  readonly client_samples: Readonly<Record<string, Sample>>
  readonly flags: SourceFlags
  readonly calibration_ms: number | undefined
  readonly baseline: BaselineComparison | undefined
}

export interface Outcome {
  /** The screen shows no findings. Its verdict says what a pass means. */
  readonly screen: Omit<Screen, 'warnings' | 'notes'>
  /** Markdown and the page show these parts, which have the same meaning as those of the screen, but no colors. */
  readonly shared: Pick<Sheet, 'tables'> & Pick<Screen, 'subject' | 'verdict'>
  readonly chart: string | null
  readonly origin: Origin
  readonly result: Result
  readonly rows: readonly JsonRow[]
  /** JSON adds these fields to the rows of a file. They are no columns of the CSV. */
  readonly samples?: readonly RowSample[]
  /**
   * The fields that `--json` adds for a scenario file or a program, so that `--baseline` can compare with them later.
   */
  readonly saved?:
    | { readonly baseline_format: number; readonly scenario: string; readonly source: Source }
    | { readonly program_format: number; readonly workload: string; readonly settings: object }
  /** The output of a failed run of the user's program. It is written to no file, because masking can miss a secret. */
  readonly output?: readonly string[]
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
