/**
 * Reads what a request depends on apart from its path: values from earlier responses, and the policies of its token.
 */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import { digest } from './digest.ts'
import { Numbering } from './numbering.ts'
import { findChangedPolicy, type Operation } from './operation.ts'
import { cleanPath, hideIds } from './safe-text.ts'

export const NO_VALUE = 0
/**
 * At most this many different lists of policies are kept. A token with any further list counts as having no policies.
 */
const POLICY_LISTS_MAX = 50_000

export interface References {
  /**
   * A hash of the token, accessor or ciphertext in the request's body, or of the text of the policy that the request
   * writes. It is NO_VALUE if the body has none of these.
   */
  readonly named: number
  /** A hash of the accessor or the ciphertext in the response, or NO_VALUE if the response has neither. */
  readonly returned: number
  /** The policies of the request's token. */
  readonly policies: readonly string[]
}

const digestValue = (text: string): number => (text === '' ? NO_VALUE : digest(text))

function readNamed(body: JsonObject, operation: Operation): string {
  const { engine } = operation
  if (findChangedPolicy(operation) !== null) return asText(body['policy']) || asText(body['rules'])
  if (engine === 'transit') return asText(body['ciphertext'])
  return engine === 'token' || engine === 'system' ? asText(body['token']) || asText(body['accessor']) : ''
}

/** Encodes the fields of `References` as three cells of a row of numbers, and decodes the list of policies again. */
export class ReferenceCells {
  readonly #policyLists = new Numbering<readonly string[]>(POLICY_LISTS_MAX)

  constructor() {
    this.#policyLists.number('', () => [])
  }

  encode(entry: JsonObject, operation: Operation): readonly number[] {
    const response = asObject(entry['response'])
    const returned =
      operation.engine === 'transit' ? asObject(response['data'])['ciphertext'] : asObject(response['auth'])['accessor']
    const listed = asObject(entry['auth'])['policies']
    const policies = Array.isArray(listed) ? listed.map(asText) : []
    return [
      digestValue(readNamed(asObject(asObject(entry['request'])['data']), operation)),
      digestValue(asText(returned)),
      this.#policyLists.number(policies.join(), () => policies.map((name) => hideIds(cleanPath(name)).toLowerCase())),
    ]
  }

  decodePolicies(cell: number): readonly string[] {
    return this.#policyLists.at(cell)
  }
}
