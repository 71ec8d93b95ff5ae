/** Checks that a program which prints a secret in every run without faults also prints it in a run with faults. */

import { fieldOf } from '../gateway/exchanges.ts'
import { showName, writeIgnoreFlag, type Comparison, type Difference } from './difference.ts'
import { isReceived, listLeaves, type Leaf, type Recording, type Transfer } from './recording.ts'
import { readData } from './written-data.ts'

/** The minimum length of a secret that is looked for in the output. A shorter value could appear there by chance. */
export const SECRET_LENGTH_MIN = 4
/** The maximum number of different values that one run's output is searched for. */
export const SEARCHED_SECRETS_MAX = 2_000
/**
 * Matches the paths whose responses contain no secrets, only information about Vault, a token or a secret's versions.
 */
const WITHOUT_SECRETS =
  /(?:^|\/)(?:sys\/(?!wrapping\/unwrap|tools\/|policies\/password\/)|auth\/token\/(?:lookup|renew))|\/metadata\//

interface Secret {
  readonly path: string
  readonly field: string
  readonly isPrinted: boolean
}

export function listSecretLeaves(transfer: Transfer): readonly Leaf[] {
  const { exchange, path, returned } = transfer
  if (!isReceived(transfer) || WITHOUT_SECRETS.test(path) || exchange.key.startsWith('LIST ')) return []
  const isVersion = exchange.kind === 'write' && fieldOf(fieldOf(returned, 'data'), 'created_time') !== null
  return [
    ...(isVersion ? [] : listLeaves(readData(transfer))),
    ...listLeaves(fieldOf(fieldOf(returned, 'auth'), 'client_token'), ['client_token']),
    ...listLeaves(fieldOf(fieldOf(returned, 'wrap_info'), 'token'), ['token']),
  ]
}

/**
 * Returns the secrets that a run has received from Vault, and whether it printed each of them. Only strings of
 * SECRET_LENGTH_MIN or more characters count. The secrets are keyed by path and field rather than by value, because a
 * value may be new in each run.
 */
export function findSecrets(run: Recording, generalize: Comparison['generalize']): ReadonlyMap<string, Secret> {
  const secrets = new Map<string, Secret>()
  const searched = new Map<string, boolean>()
  const isInOutput = (value: string): boolean => {
    if (!searched.has(value) && searched.size < SEARCHED_SECRETS_MAX) {
      const spellings = [value.trim(), JSON.stringify(value).slice(1, -1)]
      searched.set(
        value,
        spellings.some((spelling) => run.printed.some((output) => output.includes(spelling))),
      )
    }
    return searched.get(value) ?? false
  }
  for (const transfer of run.transfers)
    for (const { keys, value } of listSecretLeaves(transfer)) {
      if (typeof value !== 'string' || value.trim().length < SECRET_LENGTH_MIN) continue
      const [path, field] = [generalize(transfer.path), keys.join('.')]
      const place = `output ${path} ${field}`
      if (secrets.get(place)?.isPrinted !== true) secrets.set(place, { path, field, isPrinted: isInOutput(value) })
    }
  return secrets
}

export function comparePrinted({ baselines, trial, isDaemon, generalize, isIgnored }: Comparison): Difference[] {
  const usual = baselines.map((run) => findSecrets(run, generalize))
  const found = findSecrets(trial, generalize)
  return [...(usual[0] ?? [])].flatMap(([place, { path, field }]): Difference[] => {
    const isExpected = usual.every((secrets) => secrets.get(place)?.isPrinted === true)
    if (!isExpected || isIgnored(field) || isIgnored(path)) return []
    if (found.get(place)?.isPrinted ?? isDaemon) return []
    const text = `It did not print the ${showName(field)} of ${showName(path)}, as it does without faults.`
    return [{ kind: 'output', place, text, ignore: writeIgnoreFlag(field) }]
  })
}
