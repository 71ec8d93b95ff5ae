/**
 * Returns the warnings about the user's servers for the advice of `compare`: that their standbys forward every request,
 * or that `import` had to guess their edition or storage.
 */

import { explainForwarding, getSituation, type Workload } from '@fourtwelve/comparison'
import { listStorageWarnings } from '@fourtwelve/scenario'

export function listServerWarnings(workload: Workload): readonly string[] {
  const forwarding = explainForwarding(workload)
  if (forwarding !== null) return [forwarding]
  const { guessed = [] } = getSituation(workload)
  const { dialect, switches } = workload.server
  if (dialect !== 'vault') return listStorageWarnings(workload)
  return [
    ...listStorageWarnings(workload),
    guessed.includes('edition') &&
      'Vault Enterprise is a guess: for OpenBao, import again with --dialect openbao. Only Vault Community, the default of its chart, needs no change.',
    guessed.includes('storage') &&
      switches.storage === 'raft' &&
      'Integrated storage is a guess: if yours is Consul, add --set server.switches.storage=consul.',
  ].filter((warning) => warning !== false)
}
