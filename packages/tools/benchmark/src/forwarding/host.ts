/** The script path and the progress callback that the caller of the benchmark must provide. */

export interface Host {
  /**
   * The path of the script that starts the `fourtwelve` command. Each cluster runs as one `fourtwelve serve` process.
   */
  readonly bin: string
  /** Receives the name of each stage of the benchmark when that stage begins, or begins again with another detail. */
  readonly onStage: (name: string, detail?: string) => void
}
