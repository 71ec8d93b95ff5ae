/**
 * Forged tokens: a token of the same run with one bit changed, so that its MAC is wrong. They are in `values` of the
 * file. The text of a token depends on the seed and on all earlier requests, so forgeries are created from a first run
 * without them, and again whenever the script changes.
 */

import { base64Url, decodeServiceToken, fromBase64Url, SERVICE_PREFIX, type ServiceToken } from '@fourtwelve/protocol'
import type { ScenarioRun } from '@fourtwelve/scenario'
import { stepsOf, type ScenarioFile } from './scenario-file.ts'

/** The fields of a service token that a forgery can change. */
export const FORGERY_CHANGES = ['index', 'epoch'] as const

export interface Forgery {
  /** The name of the forged token in the scenario's `values`. */
  readonly name: string
  /** The name under which a step saves the original token. */
  readonly of: string
  /** The field in which the forged token differs from the original. */
  readonly change: (typeof FORGERY_CHANGES)[number]
}

/** This invalid token takes the place of a forgery until the first run has produced the original. */
const PLACEHOLDER = 'hvs.bm90LW1hZGU'

/**
 * Returns the file with each forged token in its `values`. `run` is an earlier run of the file, or null for
 * placeholders.
 */
export function withForgeries(
  file: ScenarioFile,
  forgeries: readonly Forgery[],
  run: ScenarioRun | null,
): ScenarioFile {
  if (forgeries.length === 0) return file
  const made = forgeries.map(({ name, of, change }) => {
    const token = run === null ? null : tokenSavedAs(file, run, of)
    return [name, (token === null ? null : changed(token, change)) ?? PLACEHOLDER] as const
  })
  return { ...file, values: { ...file.values, ...Object.fromEntries(made) } }
}

function tokenSavedAs(file: ScenarioFile, run: ScenarioRun, name: string): string | null {
  const at = stepsOf(file).findIndex((step) => Object.hasOwn((step['save'] ?? {}) as object, name))
  const body = run.steps[at]?.reply?.body ?? null
  const auth = body?.['auth']
  const token = typeof auth === 'object' && auth !== null && 'client_token' in auth ? auth['client_token'] : null
  return typeof token === 'string' ? token : null
}

/**
 * Flips one bit of a service token so that its index is lower or its epoch differs, as `change` says. Returns null if
 * no bit does that, or if the token cannot be decoded.
 */
function changed(token: string, change: Forgery['change']): string | null {
  const bytes = token.startsWith(SERVICE_PREFIX) ? fromBase64Url(token.slice(SERVICE_PREFIX.length)) : null
  const honest = decodeServiceToken(token)
  if (bytes === null || typeof honest === 'string') return null
  for (let bit = 8 * bytes.length - 1; bit >= 0; bit -= 1) {
    const forged = Uint8Array.from(bytes)
    forged[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7))
    const text = SERVICE_PREFIX + base64Url(forged)
    const read = decodeServiceToken(text)
    if (typeof read !== 'string' && read.inner === honest.inner && whatDiffers(honest, read) === change) return text
  }
  return null
}

function whatDiffers(honest: ServiceToken, read: ServiceToken): Forgery['change'] | null {
  if (read.localIndex !== honest.localIndex) return read.localIndex < honest.localIndex ? 'index' : null
  if (read.indexEpoch !== honest.indexEpoch) return 'epoch'
  return null
}
