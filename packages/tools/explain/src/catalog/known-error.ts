/** What is known about one error of Vault or of its clients. */

/** Whether lag causes the error: usually, as one of several causes, or never. */
export type LagRole = 'yes' | 'possibly' | 'no'
/**
 * `useless` does no harm, but does not help. `reads-only` means that a write may have been executed. `unknown` means
 * that the text does not tell, and `none` that it is no response to a request.
 */
export type RetryAdvice = 'safe' | 'reads-only' | 'unsafe' | 'useless' | 'unknown' | 'none'

export interface KnownError {
  readonly name: string
  readonly title: string
  readonly status: number | null
  /** The pattern is matched against text in which every run of whitespace is one space. */
  readonly pattern?: RegExp
  /** Whether this error is assumed when a text has only its status, as with clients that drop the body. */
  readonly explainsStatus?: true
  /** Other programs use the same words, so they count as Vault's only if the text around them says so. */
  readonly isGeneric?: true
  /**
   * Marks a message that a client wraps around any failure, so that a known error that names the cause takes
   * precedence.
   */
  readonly isWrapper?: true
  /** The words count only at the start of a message, because elsewhere they can be those of a service behind Vault. */
  readonly beginsMessage?: true
  /** The error applies only if the request or the log line matches this pattern. */
  readonly near?: RegExp
  readonly meaning: string
  /** If several causes give the same text: each of them, with a way to tell it from the others. */
  readonly causes?: readonly string[]
  readonly lag: readonly [LagRole, string]
  readonly retry: readonly [RetryAdvice, string]
  /** The scenario that shows the error, as a file name in scenarios/ without its extension. */
  readonly scenario: string | null
  /** The page of the manual that says more. */
  readonly page: string
}

/** Returns a pattern for `near` that also accepts a text which names no request, such as a message alone. */
export const nearOrWithoutUrl = (path: RegExp): RegExp => new RegExp(String.raw`${path.source}|^(?![^]*/v1/)`)

export const NO_REQUEST: KnownError['retry'] = ['none', "It is a line of the server's log, not a response."]
export const NOT_EXECUTED: string = 'Nothing was executed'
export const MAYBE_EXECUTED: string =
  'A write may have been executed, so repeat it only if that does no harm, as with check-and-set.'
