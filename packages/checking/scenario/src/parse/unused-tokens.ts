/**
 * Finds the flows that save a token, never use it, and continue with the root token. Every standby already has the
 * root token, so such a flow passes at a lag that would break the real job.
 */

import { asObject, type JsonValue } from '@fourtwelve/protocol'
import { isRequestRow } from '../expand/rows.ts'
import { listReaders } from '../model/hand-overs.ts'
import type { Save } from '../model/request-template.ts'
import type { Scenario } from '../model/scenario.ts'
import type { Finding } from '../problems/problem.ts'
import { namesUsedBy } from '../schema/placeholders.ts'

const savesToken = (save: Save): boolean => save.from === 'body' && save.path.join('.') === 'auth.client_token'

/** Returns the list that a mapping has under `key`, or an empty list. */
export const listAt = (value: JsonValue | undefined, key: string): readonly JsonValue[] => {
  const list = asObject(value)[key]
  return Array.isArray(list) ? list : []
}

/** `written` is the file before defaults were filled in, because an explicit `token: root` is no mistake. */
export function findUnusedTokens({ clients }: Scenario, written: JsonValue): readonly Finding[] {
  return clients.flatMap((client, clientAt) => {
    const writtenFlow = listAt(listAt(written, 'clients')[clientAt], 'flow').map(asObject).filter(isRequestRow)
    const ofReaders = listReaders(client, clients).flatMap(({ flow }) => flow)
    return client.flow.flatMap(({ save, handOver }, savedAt) => {
      const rootAt = writtenFlow.findIndex((request, at) => at > savedAt && request['token'] === undefined)
      if (rootAt < 0) return []
      const uses = [...client.flow.slice(savedAt + 1), ...(handOver === undefined ? [] : ofReaders)].flatMap(
        namesUsedBy,
      )
      return save
        .filter((one) => savesToken(one) && !uses.some(({ name }) => name === one.name))
        .map(({ name }): Finding => ({
          path: ['clients', clientAt, 'flow', rootAt],
          at: 'value',
          message: `the flow never uses its saved token "${name}", so this request runs as root and does not test a new token. Add \`token: ${name}\`, or \`token: root\` if that is intended`,
          suggestion: null,
        }))
    })
  })
}
