/** Values that two real servers would not share either. Only their types are compared. */

import type { StepRequest } from './sequence.ts'

/** The path of a request, and the end of the place in its answer. A place has no indexes of lists. */
const OWN_VALUES: readonly (readonly [path: RegExp, at: RegExp])[] = [
  // Random.
  [/^sys\/tools\/random/, /\.random_bytes$/],
  [/^sys\/generate-root\//, /\.(?:otp|encoded_token|encoded_root_token)$/],
  [/^identity\/oidc\//, /\.(?:x|y|n)$/],
  [/\/(?:static-)?creds\//, /\.password$/],
  [/-transit\/(?!decrypt|hash)/, /\.(?:ciphertext|plaintext|signature|hmac|public_?key|random_bytes|backup)$/],
  [/-transit\/export\//, /\.keys\.\d+$/],
  [/^sys\/rekey\/update/, /\.keys(?:_base64)?$/],
  // The machine and its measurements.
  [/^sys\/host-info/, /\.(?:cpu|cpu_times|disk|host\.\w+|memory\.\w+)$/],
  [/^sys\/metrics/, /\.(?:Timestamp|Gauges|Counters|Samples)$/],
  [/^sys\/ha-status/, /\.hostname$/],
  [/^sys\/(?:seal-status|unseal|version-history)/, /\.build_date$/],
  [/^sys\/config\/state\//, /\.storage\.raft$/],
  // How much a server has written, which includes its background work. A snapshot is all of that.
  [/^sys\/(?:leader|key-status|storage\/raft\/)/, /\.(?:raft_\w+_index|last_index|last_term|encryptions)$/],
  [/^sys\/leases\/lookup$/, /\.keys$/],
  [/^sys\/internal\/counters\//, /\.total$/],
  [/^sys\/storage\/raft\/snapshot$/, /^$/],
]

export const findOwnValues = ({ path }: StepRequest): readonly RegExp[] =>
  OWN_VALUES.filter(([paths]) => paths.test(path)).map(([, at]) => at)
