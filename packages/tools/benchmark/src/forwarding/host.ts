/** What the program that runs the benchmark provides. */

export interface Host {
  /** The path of the script that starts the `fourtwelve` command. Each cluster is a process of its `serve`. */
  readonly bin: string
  /** Is called when a stage of the benchmark begins. */
  readonly onStage: (name: string) => void
}
