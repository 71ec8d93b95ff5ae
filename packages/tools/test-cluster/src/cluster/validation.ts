/**
 * Validates the options of a cluster that are not in its configuration file.
 * They come from the flags of `serve` or the options of `startCluster`.
 */

import type { StorageMode } from '@fourtwelve/live'
import { closestMatch } from '@fourtwelve/scenario'

/** `standbyok` is OpenBao's name for `perfstandbyok`. With either, the load balancer sends the dialect's parameter. */
export type BalancerMode = 'plain' | 'perfstandbyok' | 'standbyok' | 'worst-case'
export const BALANCER_MODES: readonly BalancerMode[] = ['plain', 'perfstandbyok', 'standbyok', 'worst-case']
export const STORAGE_MODES: readonly StorageMode[] = ['durable', 'nosync', 'memory']
export const PORT_MAX = 65_535

export interface ServeChoices {
  readonly rootToken?: unknown
  readonly storage?: unknown
  readonly dataDir?: unknown
  readonly balancer?: unknown
  readonly port?: unknown
  readonly tls?: unknown
}

const ROOT_TOKEN = /^[\x21-\x2d\x2f-\x7e]{1,128}$/

/** Returns the errors. `nameOf` returns the name of an option for the user, such as `--data-dir`. */
export function validateChoices(
  { rootToken, storage, dataDir, balancer, port, tls }: ServeChoices,
  nameOf: (choice: string) => string,
): readonly string[] {
  const problems: string[] = []
  const fail = (choice: string, error: string): void => void problems.push(`${nameOf(choice)}: ${error}`)
  if (rootToken !== undefined && !(typeof rootToken === 'string' && ROOT_TOKEN.test(rootToken)))
    fail('rootToken', 'must have 1 to 128 characters, without spaces or dots')
  if (storage !== undefined && !isOneOf(STORAGE_MODES, storage)) fail('storage', oneOfText(storage, STORAGE_MODES))
  if (balancer !== undefined && balancer !== true && !isOneOf(BALANCER_MODES, balancer))
    fail('balancer', oneOfText(balancer, BALANCER_MODES))
  if (dataDir !== undefined && (typeof dataDir !== 'string' || dataDir === '')) fail('dataDir', 'must be a directory')
  if (dataDir !== undefined && storage === 'memory')
    fail('storage', `memory stores nothing on disk: remove it or ${nameOf('dataDir')}`)
  if (port !== undefined && !(Number.isInteger(port) && Number(port) >= 0 && Number(port) <= PORT_MAX))
    fail('port', `must be an integer from 0 (any free port) to ${PORT_MAX}`)
  if (tls !== undefined && typeof tls !== 'boolean') fail('tls', 'must be true or false')
  return problems
}

export const unknownKeys = (given: object, known: readonly string[]): readonly string[] =>
  Object.keys(given)
    .filter((key) => !known.includes(key))
    .map((key) => {
      const similar = closestMatch(key, known)
      return `unknown option "${key}"${similar === null ? `: use ${known.join(', ')}` : ` (did you mean "${similar}"?)`}`
    })

const isOneOf = (words: readonly string[], value: unknown): boolean => words.some((word) => word === value)

export function oneOfText(value: unknown, words: readonly string[]): string {
  const similar = typeof value === 'string' ? closestMatch(value, words) : null
  return `must be one of ${words.join(', ')}${similar === null ? '' : ` (did you mean "${similar}"?)`}`
}
