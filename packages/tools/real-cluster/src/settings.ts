/** Where a real cluster is and how to talk to it: the variables of the `vault` and `bao` command lines. */

import { readTextFile } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { createSecureContext, type SecureContext } from 'node:tls'

export type Environment = Readonly<Record<string, string | undefined>>

const ADDRESSES_MAX = 32
const FILE_BYTES_MAX = 16 * 2 ** 20

export interface TlsSettings {
  readonly context: SecureContext
  /** The name that the certificate must have, instead of the host of the address. */
  readonly serverName: string | null
  readonly skipsVerification: boolean
}

export interface ConnectionSettings {
  /** The base URLs, without a trailing slash. */
  readonly addresses: readonly string[]
  readonly tls: TlsSettings
}

export interface Credentials {
  readonly token: string
  readonly namespace: string | null
}

interface Variable {
  readonly name: string
  readonly value: string
}

/** As in `bao`, a BAO_ variable wins over its VAULT_ twin. */
const BAO_FIRST = ['BAO', 'VAULT'] as const
const VAULT_FIRST = ['VAULT', 'BAO'] as const

const findVariable = (env: Environment, key: string, prefixes: readonly string[] = BAO_FIRST): Variable | undefined =>
  prefixes
    .map((prefix) => ({ name: `${prefix}_${key}`, value: env[`${prefix}_${key}`]?.trim() ?? '' }))
    .find(({ value }) => value !== '')

/** Reads the addresses and the TLS settings, but no token. Throws UserError if they are invalid. */
export function readConnectionSettings(given: readonly string[], env: Environment): ConnectionSettings {
  const words = given.flatMap((word) => word.split(/[\s,]+/)).filter((word) => word !== '')
  const variable = findVariable(env, 'ADDR')
  const addresses = words.map((word, at) => readAddress(word, `address ${at + 1}`))
  if (addresses.length === 0) {
    if (variable === undefined)
      throw new UserError(
        'no address: name the nodes, as in https://vault-0:8200 https://vault-1:8200, or set VAULT_ADDR',
      )
    addresses.push(readAddress(variable.value, variable.name))
  }
  const distinct = [...new Set(addresses)]
  if (distinct.length > ADDRESSES_MAX)
    throw new UserError(`${distinct.length} addresses: give at most ${ADDRESSES_MAX}`)
  return { addresses: distinct, tls: readTls(env) }
}

/** Parses an address. Errors quote it only if it is `host:port`, because other text may contain a token or password. */
function readAddress(text: string, place: string): string {
  if (/^[\w.-]+:\d+$/.test(text)) throw new UserError(`${place} has no scheme: write https://${text} or http://${text}`)
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text))
    throw new UserError(`${place} is not a URL such as https://vault.example.com:8200`)
  const { origin, pathname, username, password } = new URL(text)
  if (username !== '' || password !== '') throw new UserError(`${place} contains a user or a password: remove it`)
  // A path from `/v1` or `/ui` on is removed, because people copy addresses from curl and from the browser.
  return origin + pathname.replace(/\/(?:v1|ui)(?:\/.*)?$/, '').replace(/\/+$/, '')
}

function readTls(env: Environment): TlsSettings {
  const [cert, key] = [findVariable(env, 'CLIENT_CERT'), findVariable(env, 'CLIENT_KEY')]
  const alone = cert === undefined ? key : key === undefined ? cert : undefined
  if (alone !== undefined)
    throw new UserError(`${alone.name} is set alone: a client certificate needs VAULT_CLIENT_CERT and VAULT_CLIENT_KEY`)
  const ca = readAuthorities(env)
  const client = cert === undefined || key === undefined ? {} : { cert: readFile(cert), key: readFile(key) }
  let context: SecureContext
  try {
    context = createSecureContext({ ...(ca === null ? {} : { ca }), ...client })
  } catch (error) {
    throw new UserError(
      `${cert?.name} and ${key?.name} must name a certificate and its unencrypted key, as PEM: ${systemError(error)}`,
    )
  }
  return {
    context,
    serverName: findVariable(env, 'TLS_SERVER_NAME')?.value ?? null,
    skipsVerification: readBoolean(findVariable(env, 'SKIP_VERIFY')),
  }
}

/**
 * Returns the CA certificates from CACERT, CACERT_BYTES or CAPATH, whichever is set first in this order. Returns null
 * to use the authorities that Node.js trusts.
 */
function readAuthorities(env: Environment): string | null {
  const variable = findVariable(env, 'CACERT') ?? findVariable(env, 'CACERT_BYTES') ?? findVariable(env, 'CAPATH')
  if (variable === undefined) return null
  const { name, value } = variable
  const pem = name.endsWith('BYTES') ? value : name.endsWith('PATH') ? readDirectory(variable) : readFile(variable)
  if (!pem.includes('-----BEGIN CERTIFICATE-----')) throw new UserError(`${name} has no certificate in PEM format`)
  return pem
}

function readDirectory({ name, value }: Variable): string {
  let paths: readonly string[]
  try {
    paths = readdirSync(value, { recursive: true, encoding: 'utf8' })
  } catch (error) {
    throw new UserError(`${name}: ${value} cannot be read: ${systemError(error)}`)
  }
  const files = paths.map((path) => readTextFile(join(value, path), FILE_BYTES_MAX, 'replace'))
  return files.flatMap((file) => ('text' in file ? [file.text] : [])).join('\n')
}

function readFile({ name, value }: Variable): string {
  // PEM content is refused first, because the error below quotes the value, which could be a private key.
  if (value.includes('-----BEGIN')) throw new UserError(`${name} must be the path of a file, not its content`)
  const file = readTextFile(value, FILE_BYTES_MAX, 'replace')
  if ('error' in file) throw new UserError(`${name}: ${value} cannot be read: ${file.error}`)
  return file.text
}

function readBoolean(variable: Variable | undefined): boolean {
  if (variable === undefined || /^(?:0|f|false)$/i.test(variable.value)) return false
  if (/^(?:1|t|true)$/i.test(variable.value)) return true
  throw new UserError(`${variable.name} must be true or false`)
}

const HEADER_VALUE = /^[!-~]+$/

/**
 * The server's own variables win, so that somebody who works with both products sends each its own token. Without a
 * variable, the token is the one that `login` has stored. Null if there is none. Throws UserError.
 */
export function readCredentials(env: Environment, product: 'vault' | 'openbao'): Credentials | null {
  const prefixes = product === 'vault' ? VAULT_FIRST : BAO_FIRST
  const token = findVariable(env, 'TOKEN', prefixes) ?? readStoredToken(env)
  if (token === undefined) return null
  const namespace = findVariable(env, 'NAMESPACE', prefixes)
  for (const variable of [token, namespace])
    if (variable !== undefined && !HEADER_VALUE.test(variable.value))
      throw new UserError(`${variable.name} contains a space, a line break or a character outside ASCII`)
  return { token: token.value, namespace: namespace?.value ?? null }
}

function readStoredToken(env: Environment): Variable | undefined {
  const home = env['HOME'] ?? env['USERPROFILE']
  if (home === undefined) return undefined
  const name = join(home, '.vault-token')
  const file = readTextFile(name, FILE_BYTES_MAX, 'replace')
  return 'text' in file && file.text.trim() !== '' ? { name, value: file.text.trim() } : undefined
}
