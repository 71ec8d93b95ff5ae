/** Formats the data that steps have read, for `--verbose`. It hides tokens. */

import { asObject, formatWithoutTokens, hideTokens } from '@fourtwelve/protocol'
import type { StepResult } from '@fourtwelve/scenario'
import { truncate } from '@fourtwelve/text'
import type { RunReport } from '@fourtwelve/verdict'

const DATA_LENGTH_MAX = 500

/** Lists the tokens that their prefix may not reveal: the custom IDs in `given`, and the tokens that steps have got. */
export const listTokens = ({ scenario, run }: RunReport): readonly string[] =>
  [
    ...scenario.given.requests.map(({ path, body }) => path.includes('auth/token/create') && body?.['id']),
    ...run.steps.map(({ reply }) => asObject(reply?.body?.['auth'])['client_token']),
  ].flatMap((token) => (typeof token === 'string' && token !== '' ? token : []))

/** Returns a line such as `data: {"password":"old"} (version 1)`, or none if the step read no data. */
export function formatData(step: StepResult | undefined, tokens: readonly string[]): readonly string[] {
  const data = step?.reply?.body?.['data']
  if (data == null || step?.reply?.isWrite !== false) return []
  const { data: secret, metadata } = asObject(data)
  const { version } = asObject(metadata)
  const isVersioned = secret !== undefined && typeof version === 'number'
  const text = hideTokens(formatWithoutTokens(isVersioned ? secret : data), tokens)
  return [`data: ${truncate(text, DATA_LENGTH_MAX)}${isVersioned ? ` (version ${version})` : ''}`]
}
