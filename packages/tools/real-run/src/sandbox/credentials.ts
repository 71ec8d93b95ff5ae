/**
 * The credentials of a run. A scenario knows them by aliases, such as `token-3` or its own `hunter2`.
 * Invariant: no result contains a real credential. Only the regular expressions of `matches` are applied to real ones.
 */

import { parseToken, isSignedBy, type PublicKey } from '@fourtwelve/vault-sdk/formats'
import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { createHmac, generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import { Refusal } from './refusal.ts'

/** The kinds of values that a server issues. A request may use only values that were issued to this run. */
export type IssuedKind = 'token' | 'accessor' | 'entity' | 'mount-accessor' | 'secret-id'

const TOKEN_FORM = /\b(?:hv[sbr]|[sbr])\.[\w.-]{20,}/g
const SCRAMBLED_LENGTH = 32

export class Credentials {
  readonly #key = randomBytes(32)
  readonly #issued = new Map<string, { readonly kind: IssuedKind; readonly real: string }>()
  readonly #aliases = new Map<string, string>()
  /** These real values stand in for values that the scenario has chosen itself, such as its passwords. */
  readonly #standIns = new Set<string>()
  readonly #keyPair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  readonly publicKey: string = this.#keyPair.publicKey.export({ type: 'spki', format: 'pem' }).toString()

  /** Registers a value that the server has issued, and returns its alias. `chosen` is an alias from the scenario. */
  add(kind: IssuedKind, real: string, chosen?: string): string {
    const known = this.#aliases.get(real)
    if (known !== undefined) return known
    if (chosen !== undefined) this.#standIns.add(real)
    const alias = chosen ?? `${kind}-${this.#issued.size + 1}`
    this.#issued.set(alias, { kind, real })
    this.#aliases.set(real, alias)
    return alias
  }

  /** Hides a token behind an alias in responses, without letting the scenario's requests use that alias. */
  conceal(real: string, alias: string): void {
    this.#aliases.set(real, alias)
  }

  find(kind: IssuedKind, alias: JsonValue | undefined): string {
    const issued = typeof alias === 'string' ? this.#issued.get(alias) : undefined
    if (issued?.kind === kind) return issued.real
    throw new Refusal(`it names no ${kind.replace('-', ' ')} of this run: save one from an earlier response`)
  }

  /**
   * Replaces a password, role ID or secret ID of the scenario with a keyed hash. Equal texts get equal hashes, so
   * logins succeed and fail as written. The alias of an issued secret ID becomes the real one.
   */
  scramble(value: JsonValue, start: string = ''): string {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    const issued = this.#issued.get(text)
    if (issued?.kind === 'secret-id') return issued.real
    if (text === '') return text
    const real = start + createHmac('sha256', this.#key).update(text).digest('hex').slice(0, SCRAMBLED_LENGTH)
    this.#aliases.set(real, text)
    this.#standIns.add(real)
    return real
  }

  /**
   * Signs a JWT's claims, plus `more`, with the run's key. The signature is made invalid if `keys` reject the original.
   */
  signAgain(jwt: string, keys: readonly PublicKey[], more: JsonObject): string {
    const token = parseToken(jwt)
    if (token === null) return 'malformed'
    const signed = this.sign({ ...token.claims, ...more })
    return isSignedBy(token, keys) ? signed : signed.replace(/[^.]+$/, (signature) => 'A'.repeat(signature.length))
  }

  sign(claims: JsonObject): string {
    const signed = [{ alg: 'ES256', typ: 'JWT' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    const signature = sign('sha256', Buffer.from(signed), { key: this.#keyPair.privateKey, dsaEncoding: 'ieee-p1363' })
    return `${signed}.${signature.toString('base64url')}`
  }

  /**
   * Returns the scenario's own value, such as its password, for the real value that was used in its place. Unlike
   * `hide`, it leaves the credentials that the server has issued as they are.
   */
  reveal(text: string): string {
    return this.#standIns.has(text) ? this.hide(text) : text
  }

  /** Replaces the credentials in a text of the server, also within an error. */
  hide(text: string): string {
    return (
      this.#aliases.get(text) ??
      text
        .replaceAll(TOKEN_FORM, (token) => this.#aliases.get(token) ?? '(token)')
        .replaceAll(/\b[\da-f][\da-f-]{31,35}\b/g, (id) => this.#aliases.get(id) ?? id)
    )
  }
}
