/**
 * Records the tokens that clients have obtained or looked up at a cluster, as digests in a file. The protection of
 * files uses the log to tell a login at this cluster from a login at the user's real server. The log also has the
 * tokens that the cluster has refused, so that a failure can be traced to the user's token file.
 */

import { tryOr } from '@fourtwelve/text'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync } from 'node:fs'

interface TokenExchange {
  readonly path: string
  /** The token that authenticates the request. */
  readonly token: string | null
  readonly status: number
  readonly responseBody: JsonValue
}

/** The number of different tokens after which one writer stops recording. */
const LOGGED_TOKENS_MAX = 1_000_000
const DIGEST_LENGTH = 16
const LOOKUP_PATH = /(?:^|\/)auth\/token\/lookup(?:-self)?$/

/** Returns a function that appends the tokens of an exchange to `file`. Several threads can share the file. */
export function openTokenLog(file: string): (exchange: TokenExchange) => void {
  const logged = new Set<string>()
  return (exchange) => {
    for (const digest of listTokens(exchange).map(digestToken)) {
      if (logged.has(digest) || logged.size >= LOGGED_TOKENS_MAX) continue
      logged.add(digest)
      try {
        appendFileSync(file, `${digest}\n`)
      } catch {
        // A failed write must not fail the request. A token file with an unrecorded token is left as it is.
      }
    }
  }
}

/** Reads the log of tokens once, and returns a function that checks whether a token is in it. */
export function readTokenLog(file: string): (token: string) => boolean {
  const digests = tryOr('', () => readFileSync(file, 'latin1'))
  return (token) => digests !== '' && digests.includes(digestToken(token))
}

/** Returns whether the log shows that the cluster has answered a request with this token with a 403. */
export const wasTokenRefused = (file: string, token: string): boolean => readTokenLog(file)(markRefused(token))

/** A refused token is logged under another text, so that it is never taken for a token of this cluster. */
const markRefused = (token: string): string => `refused\0${token.trim()}`

function listTokens({ path, token, status, responseBody }: TokenExchange): readonly string[] {
  if (status === 403 && token !== null) return [markRefused(token)]
  if (status !== 200 || !isJsonObject(responseBody)) return []
  const { auth, data } = responseBody
  const isLookup = LOOKUP_PATH.test(path)
  const candidates = [
    isJsonObject(auth) ? auth['client_token'] : null,
    isLookup && isJsonObject(data) ? data['id'] : null,
    isLookup && path.endsWith('-self') ? token : null,
  ]
  return candidates.filter((each): each is string => typeof each === 'string' && each !== '')
}

const digestToken = (token: string): string => createHash('sha256').update(token).digest('hex').slice(0, DIGEST_LENGTH)
