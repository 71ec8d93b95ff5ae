/** Formats the data that steps have read, for `--verbose`. It hides tokens. */

import { asObject, formatWithoutTokens, hideTokens } from '@fourtwelve/protocol'
import type { StepResult } from '@fourtwelve/scenario'
import { truncate } from '@fourtwelve/text'

const DATA_LENGTH_MAX = 500

/** The formatter returns a line such as `data: {"password":"old"} (version 1)`, or none if the step read no data. */
export function createDataFormatter(steps: readonly StepResult[]): (step: StepResult | undefined) => readonly string[] {
  const tokens = steps.flatMap(({ reply }) => asObject(reply?.body?.['auth'])['client_token'] ?? []).map(String)
  return (step) => {
    const data = step?.reply?.body?.['data']
    if (data == null || step?.reply?.isWrite !== false) return []
    const { data: secret, metadata } = asObject(data)
    const { version } = asObject(metadata)
    const isVersioned = secret !== undefined && typeof version === 'number'
    const text = hideTokens(formatWithoutTokens(isVersioned ? secret : data), tokens)
    return [`data: ${truncate(text, DATA_LENGTH_MAX)}${isVersioned ? ` (version ${version})` : ''}`]
  }
}
