/**
 * Turns a load into a script: the same requests, one after the other, without faults. Bugs that need concurrent
 * requests are lost.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import { clientsOf, clustersOf, type FileClient, type FileRow, type ScenarioFile } from './scenario-file.ts'

/** The numbers of repetitions of each flow that shrinking tries, in order. */
const TIMES = [1, 3] as const

export function* unrolled(file: ScenarioFile): Generator<ScenarioFile> {
  const clients = clientsOf(file)
  if (clients.length === 0) return
  const { clients: _, faults: __, duration: ___, ...rest } = file
  const [{ name: primary, standbys }] = clustersOf(file)
  for (const times of TIMES) {
    for (const first of [0, 1]) {
      let turn = first
      const node = (client: FileClient, row: FileRow): string => {
        const { cluster = client.cluster ?? primary } = row as { readonly cluster?: string }
        const name = client.routing === 'active-only' ? 'n0' : `n${turn++ % (standbys + 1)}`
        return cluster === '' ? name : `${cluster}/${name}`
      }
      const steps = Array.from({ length: times }, (_none, time) =>
        clients.flatMap((client) =>
          client.flow.map((row): FileRow => ({
            ...renamed(row, `${hasHandOver(client) ? 'hand-over' : client.name}-${time}`),
            client: client.name,
            node: node(client, row),
            ...(client.mitigation === 'none' ? {} : { mitigation: client.mitigation }),
          })),
        ),
      )
      yield { ...rest, steps: [...(file.steps ?? []), ...steps.flat()] }
    }
  }
}

/**
 * Returns whether a client takes part in a hand-over. A writer and its reader must share the names of their saved
 * values.
 */
const hasHandOver = ({ flow }: FileClient): boolean => flow.some((row) => 'hand_over' in row || 'after' in row)

/**
 * Converts a flow's request to a step. Saved values get the suffix `own`, so that each repetition has its own names.
 */
function renamed(row: FileRow, own: string): FileRow {
  const named = (name: JsonValue | undefined): JsonValue | undefined =>
    typeof name === 'string' && name !== 'root' && name !== 'none' ? `${name}-${own}` : name
  const text = JSON.stringify(row)
    .replaceAll('${session}', own)
    .replaceAll(/(?<=\$\{\w+)\}/g, `-${own}}`)
  const { token, index, save, cluster: _, hand_over: _h, after: _a, pause: _p, ...rest } = JSON.parse(text) as FileRow
  const saved = Object.entries((save ?? {}) as Record<string, JsonValue>).map(([name, from]) => [
    `${name}-${own}`,
    from,
  ])
  return {
    ...rest,
    ...(token === undefined ? {} : { token: named(token) ?? 'none' }),
    ...(index === undefined ? {} : { index: named(index) ?? 'none' }),
    ...(saved.length === 0 ? {} : { save: Object.fromEntries(saved) as FileRow }),
  }
}
