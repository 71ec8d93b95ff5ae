/** What the schemas need to know about the file that they validate. */

import { nodesOfTopology, type Topology } from '@fourtwelve/runtime-contract'
import type { Micros, NodeId } from '@fourtwelve/protocol'
import type { PlaceOf } from '../problems/problem.ts'

export interface SchemaContext {
  /** The default name of the scenario. */
  readonly name: string
  readonly topology: Topology
  /** The nodes of all clusters. */
  readonly nodes: readonly NodeId[]
  /** The key with the number of standbys, for error messages. */
  readonly standbysKey: string
  readonly placeOf: PlaceOf
  readonly traces: TraceSource
}

export const nodesIn = (topology: Topology): Pick<SchemaContext, 'topology' | 'nodes'> => ({
  topology,
  nodes: nodesOfTopology(topology),
})

/**
 * Reads a text file. A file with more than `bytesMax` bytes is an error. So is a file with invalid bytes, unless the
 * caller only searches the text and asks to `replace` them.
 */
export type ReadText = (
  path: string,
  bytesMax?: number,
  invalidBytes?: 'refuse' | 'replace',
) => { readonly text: string } | { readonly error: string }

/** The values of a column in their order, or an error with the number of its line. */
export type Trace = { readonly values: readonly Micros[] } | { readonly error: string }

/** Reads measured times from a column of a CSV file. */
export type TraceSource = (file: string, column: string) => Trace

export const refuseTraces: TraceSource = () => ({ error: 'files cannot be read here' })
