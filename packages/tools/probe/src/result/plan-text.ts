/** Says what a probe will do to the cluster, before it does. */

import { CAUTIOUS_RATE, nameServer, type Server } from '@fourtwelve/real-cluster'
import { wrapText } from '@fourtwelve/text'
import { writePolicy, type CanaryPaths } from '../measure/canary-path.ts'
import { WRITE_RATE_MAX } from '../measure/write-and-read.ts'
import { formatSeconds } from './findings.ts'

export interface ProbePlan {
  readonly server: Server
  readonly addresses: readonly string[]
  readonly durationMs: number
  readonly rate: number
  /** The paths of the key that the probe writes, or null if the probe only reads. */
  readonly paths: CanaryPaths | null
  readonly skipsVerification: boolean
}

export function describePlan(plan: ProbePlan, width: number): string {
  const { server, addresses, durationMs, rate, paths, skipsVerification } = plan
  const where = addresses.length === 1 ? '' : ` to each of ${addresses.length} addresses`
  const sentences = [
    `Probing ${nameServer(server)} for ${formatSeconds(durationMs / 1000)}, with at most ${rate} requests a second${where}.`,
    rate > CAUTIOUS_RATE ? 'They count against rate limit quotas, and the probe stops if a quota refuses one.' : '',
    skipsVerification ? 'Certificates are not verified.' : '',
    paths === null
      ? 'It only reads status paths, and sends no token.'
      : `It writes the key ${paths.key} at most ${WRITE_RATE_MAX} times a second, and removes it at the end, also after Ctrl-C. It needs this policy:`,
  ]
  const policy = paths === null ? [] : ['', writePolicy(paths)]
  return `${[...wrapText(sentences.join(' '), width), ...policy].join('\n')}\n\n`
}
