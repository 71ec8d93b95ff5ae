/** Describes the setup of a real run, such as its server, so that a comparison can name what has changed. */

export type RealSetup = Readonly<Record<string, string>>

/** Returns what a saved result says about the conditions of its run, apart from the scenario. */
export const describeSetup = (run: {
  readonly server: { readonly name: string }
  readonly nodes: readonly unknown[]
  readonly mitigation: string | null
}): RealSetup => ({
  server: run.server.name,
  addresses: String(run.nodes.length),
  '--mitigation': run.mitigation ?? 'none',
})
