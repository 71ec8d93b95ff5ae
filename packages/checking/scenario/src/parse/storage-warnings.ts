/** Warns that `import` has replaced the user's storage, because the storage can decide a verdict. */

import type { Scenario } from '../model/scenario.ts'
import type { Remark } from '../problems/problem.ts'

export function listStorageWarnings({ situation, server }: Scenario): readonly string[] {
  if (situation?.guessed?.includes('shared-storage') !== true) return []
  if (server.dialect !== 'vault')
    return ['Integrated storage is simulated in place of yours, which may return far fewer stale values.']
  if (server.switches.storage !== 'consul') return []
  return [
    'This verdict assumes Vault on Consul in place of your storage. OpenBao can return stale values: if you run it, import again with --dialect openbao.',
  ]
}

export const findStorageWarnings = (scenario: Scenario): readonly Remark[] =>
  listStorageWarnings(scenario).map((message) => ({
    path: ['guessed'],
    at: 'key',
    message: `${message} To accept that, remove shared-storage from \`guessed\``,
    code: 'assumed-storage',
    severity: 'inconclusive',
  }))
