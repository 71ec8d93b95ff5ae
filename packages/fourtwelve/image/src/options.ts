/** Reads the flags and environment variables of `vault status` and `bao status`. A flag overrides its variable. */

import { existsSync, readFileSync } from 'node:fs'
import type { Program } from './programs.ts'

export interface StatusOptions {
  /** The base URL of the server, without a slash at its end. */
  readonly address: string
  readonly format: 'table' | 'json'
  readonly caFile: string | null
  readonly verifiesCertificate: boolean
}

/** `VARIABLES` maps each flag to its environment variable, without the prefix `VAULT_` or `BAO_`. */
const VARIABLES = {
  address: 'ADDR',
  format: 'FORMAT',
  'ca-cert': 'CACERT',
  'tls-skip-verify': 'SKIP_VERIFY',
} as const

export const FLAGS: string = '-address=URL, -format=table|json, -ca-cert=FILE, -tls-skip-verify'

/** Throws an error that says how to correct an invalid flag or variable. */
export function readOptions({ prefixes }: Program, words: readonly string[], env: NodeJS.ProcessEnv): StatusOptions {
  const flags = readFlags(words)
  const readVariable = (name: string): string | undefined =>
    prefixes.map((prefix) => env[`${prefix}_${name}`]).find((value) => value !== undefined)
  const read = (name: keyof typeof VARIABLES): string | null => flags.get(name) || readVariable(VARIABLES[name]) || null
  const format = read('format')?.toLowerCase() ?? 'table'
  if (format !== 'table' && format !== 'json')
    throw new Error(`the format "${format}" is not supported: use table or json`)
  const given = read('address')
  const { vault_addr: address, ca_file } =
    given === null ? readOwnServer(env, prefixes[0]) : { vault_addr: given, ca_file: null }
  if (!/^https?:\/\//i.test(address) || !URL.canParse(address))
    throw new Error(`the address "${address}" is not a URL: write it as http://HOST:PORT`)
  return {
    address: address.replace(/\/+$/, ''),
    format,
    caFile: read('ca-cert') ?? ca_file,
    verifiesCertificate: !/^(?:1|t|true)$/i.test(read('tls-skip-verify') ?? ''),
  }
}

/** As in Vault, a flag has one or two dashes, and its value follows an equals sign or a space. */
function readFlags(words: readonly string[]): ReadonlyMap<string, string> {
  const flags = new Map<string, string>()
  const rest = words.values()
  for (const word of rest) {
    const [, name = '', attached] = /^--?([^=]+)(?:=(.*))?$/.exec(word) ?? []
    if (!Object.hasOwn(VARIABLES, name)) throw new Error(`"${word}" is not supported\nhint: use only ${FLAGS}`)
    const value = attached ?? (name === 'tls-skip-verify' ? 'true' : rest.next().value)
    if (value === undefined) throw new Error(`${word} has no value: write ${word}=VALUE`)
    flags.set(name, value)
  }
  return flags
}

interface ReadyFile {
  readonly vault_addr: string
  readonly ca_file: string | null
  readonly pid: number
}

/** The default server is the container's own, because Vault's default address has HTTPS, which a dev server lacks. */
export function readOwnServer({ FOURTWELVE_READY_FILE: file = '' }: NodeJS.ProcessEnv, prefix: string): ReadyFile {
  if (!existsSync(file)) throw new Error(`no cluster is ready in this container: wait, or set ${prefix}_ADDR`)
  return JSON.parse(readFileSync(file, 'utf8')) as ReadyFile
}
