/** The script path and the progress callbacks that the caller of the benchmark must provide. */

import type { Forwarding } from './result.ts'

export interface Host {
  /**
   * The path of the script that starts the `fourtwelve` command. Each cluster runs as one `fourtwelve serve` process.
   */
  readonly bin: string
  /** Receives the name of each stage of the benchmark when that stage begins, or begins again with another detail. */
  readonly onStage: (name: string, detail?: string) => void
  /** The benchmark calls this whenever further rows are finished. `collect` returns the rows so far. */
  readonly onRows?: (collect: () => Forwarding) => void
}
