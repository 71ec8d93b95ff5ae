/**
 * Reads what the paths that a run has changed held before and after the run. The recording alone cannot show that,
 * because a program can overwrite or delete a secret without reading it.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import type { Dispatcher } from 'undici'
import type { Recording } from '../effects/recording.ts'
import { findDataPath, listWritten, readData } from '../effects/written-data.ts'
import { parseBody } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'

export interface Change {
  readonly path: string
  /** The data before the run. It is null if there was none, and undefined if it could not be read. */
  readonly before: JsonValue | undefined
  /** The data after the run, or null if there is none. If the data cannot be read, `sent` stands in for it. */
  readonly after: JsonValue
  /** The fields that the run wrote last, or null if it deleted the data. */
  readonly sent: JsonValue
}

/** The statuses with which Vault says that a path holds nothing that can be read. */
const NO_DATA: ReadonlySet<number> = new Set([204, 400, 404, 405])

/**
 * Lists the changes of the run that has just ended. If there are any, it resets the server to see the earlier data.
 * Requests to `address` must reach the active node without faults.
 */
export async function readChanges(
  run: Recording,
  stage: Stage,
  address: string,
  createDispatcher: () => Dispatcher,
): Promise<readonly Change[]> {
  const written = listWritten(run).filter(({ kind, isUnchanged }) => kind !== 'called' || !isUnchanged)
  if (written.length === 0) return []
  const dispatcher = createDispatcher()
  const headers = { 'X-Vault-Token': stage.rootToken ?? '' }
  const read = async (path: string): Promise<JsonValue | undefined> => {
    const response = await dispatcher
      .request({ origin: address, path: `/v1/${path}`, method: 'GET', headers })
      .catch(() => null)
    if (response === null) return undefined
    const returned = parseBody(await response.body.text())
    if (response.statusCode === 200) return readData({ returned })
    return NO_DATA.has(response.statusCode) ? null : undefined
  }
  try {
    const results: Omit<Change, 'before'>[] = []
    for (const each of written) {
      const path = each.bodies.length === 0 ? findDataPath(each.path) : each.path
      const [sent, after] = [each.bodies.at(-1) ?? null, await read(path)]
      // The read fails if the program has revoked the root token.
      results.push({ path, sent, after: after === undefined ? sent : after })
    }
    await stage.reset()
    const changes: Change[] = []
    for (const result of results) changes.push({ ...result, before: await read(result.path) })
    return changes
  } finally {
    await dispatcher.destroy()
  }
}
