/** Waits until the nodes of a cluster agree, according to the control API. */

import { expect } from 'vitest'
import { send } from '../kit/requests.ts'
import { until } from '../kit/waiting.ts'

interface NodeRow {
  readonly node: string
  /** `standby`: it knows of no active node. */
  readonly role: 'active' | 'performance-standby' | 'standby' | null
  readonly running: boolean
  readonly persisted: number | null
  readonly applied: number | null
  readonly chain: number | null
}

/**
 * Waits until every node follows the same active one and has applied the same index, without clients that write. Then
 * they must have applied the same entries.
 */
export async function agree(control: string): Promise<void> {
  const nodes = await waitForNodes(control, (rows) => {
    const isTogether = new Set(rows.flatMap(({ applied, persisted }) => [applied, persisted])).size === 1
    return isTogether && rows.every(({ running, role }) => running && role !== 'standby')
  })
  expect(nodes[0]?.chain).toBeTypeOf('number')
  expect(nodes.map(({ chain }) => chain)).toEqual(nodes.map(() => nodes[0]?.chain))
}

/** Waits until a node is active, and returns its name. */
export async function activeNode(control: string): Promise<string> {
  const nodes = await waitForNodes(control, (rows) => rows.some(({ role }) => role === 'active'))
  return nodes.find(({ role }) => role === 'active')?.node ?? ''
}

async function waitForNodes(
  control: string,
  isSo: (nodes: readonly NodeRow[]) => boolean,
): Promise<readonly NodeRow[]> {
  let nodes: readonly NodeRow[] = []
  const check = async (): Promise<boolean> => {
    const reply = await send(control, '/status')
    nodes = reply.body.nodes
    return isSo(nodes)
  }
  await until(check).catch((cause: unknown) => {
    throw new Error(`the nodes do not agree: ${JSON.stringify(nodes)}`, { cause })
  })
  return nodes
}
