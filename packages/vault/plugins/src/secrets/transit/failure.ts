/** Errors of transit. They are thrown, because most of them fail either a request or only one item of its batch. */

import { decodeGoBase64, type Result } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, wrappedErrorOutcome, type Outcome, type PluginContext } from '@fourtwelve/vault-sdk'

export class Failure extends Error {
  /** An internal failure gets a 500 instead of a 400. */
  readonly isInternal: boolean

  constructor(message: string, isInternal: boolean) {
    super(message)
    this.isInternal = isInternal
  }
}

export function reject(message: string): never {
  throw new Failure(message, false)
}

export function fail(message: string): never {
  throw new Failure(message, true)
}

export function attempt<T>(run: () => T): T | Failure {
  try {
    return run()
  } catch (error) {
    if (error instanceof Failure) return error
    throw error
  }
}

export const respondingToFailure =
  (handle: (context: PluginContext) => Outcome) =>
  (context: PluginContext): Outcome => {
    const outcome = attempt(() => handle(context))
    if (!(outcome instanceof Failure)) return outcome
    return outcome.isInternal ? wrappedErrorOutcome(500, outcome.message) : errorOutcome(400, outcome.message)
  }

export const valueOr = <T>(result: Result<T>, onError: (error: string) => never): T =>
  'error' in result ? onError(result.error) : result.value

/** Decodes base64, or throws a 400. `describe` makes the message from Go's error, which is the default message. */
export const decodeBase64 = (text: string | undefined, describe = (error: string): string => error): Uint8Array =>
  valueOr(decodeGoBase64(text ?? ''), (error) => reject(describe(error)))

export const decodeContext = (text: string | undefined): Uint8Array =>
  decodeBase64(text, () => 'failed to base64-decode context')
