/** The key that `--write` uses, and the policy that it needs. */

import { UserError } from '@fourtwelve/text'
import { randomBytes } from 'node:crypto'

const PREFIX = 'fourtwelve-probe-'
const PATH_LENGTH_MAX = 512

export interface CanaryPaths {
  readonly kvVersion: 1 | 2
  readonly key: string
  /** A DELETE of this path leaves nothing of the key. */
  readonly removal: string
}

/** Normalizes the path of `--write`. Throws UserError if it is invalid. */
export function readCanaryPath(text: string): string {
  const path = text
    .trim()
    .replace(/^\/v1\//, '')
    .replaceAll(/^\/+|\/+$/g, '')
  const isValid = path.split('/').every((part) => /^[\p{L}\p{N}_.@=~ -]+$/u.test(part) && !/^\.+$/.test(part))
  if (isValid && path.length <= PATH_LENGTH_MAX && !/^(?:hv)?[sbr]\.[\w.-]{20,}$/.test(path)) return path
  throw new UserError('--write needs an API path of a KV engine, such as secret/data/canary, without wildcards or ".."')
}

/**
 * Chooses a random key below `path`, which may begin with a namespace. `mount` has no namespace, and ends with a slash.
 * Throws UserError if a KV version 2 path lacks `data/`.
 */
export function placeCanary(path: string, mount: string, kvVersion: 1 | 2): CanaryPaths {
  const name = PREFIX + randomBytes(12).toString('hex')
  if (kvVersion === 1) return { kvVersion, key: `${path}/${name}`, removal: `${path}/${name}` }
  const whole = `${path}/`
  const findEnd = (part: string): number => {
    const start = `/${whole}`.indexOf(`/${part}`)
    return start < 0 ? -1 : start + part.length
  }
  const end = findEnd(`${mount}data/`)
  if (end < 0) {
    const at = Math.max(0, findEnd(mount))
    const meant = `${whole.slice(0, at)}data/${whole.slice(at).replace(/^metadata\//, '')}`.slice(0, -1)
    throw new UserError(`${mount} is KV version 2, whose API paths have data/ after the mount: use --write ${meant}`)
  }
  const removal = `${whole.slice(0, end - 'data/'.length)}metadata/${whole.slice(end)}${name}`
  return { kvVersion, key: whole + name, removal }
}

/** Guesses the KV version from the path, for when no token can look up the mount. */
export function guessCanary(path: string): CanaryPaths {
  const mount = /^(.+?\/)data(?:\/|$)/.exec(path)?.[1]
  return placeCanary(path, mount ?? '', mount === undefined ? 1 : 2)
}

/** Returns a policy that covers the keys of all probes below the path, and nothing else. */
export function writePolicy({ kvVersion, key, removal }: CanaryPaths): string {
  const writeRule = (path: string, ...capabilities: readonly string[]): string =>
    `path "${path.replace(/[\da-f]+$/, '*')}" {\n  capabilities = [${capabilities.map((name) => `"${name}"`).join(', ')}]\n}`
  return kvVersion === 1
    ? writeRule(key, 'create', 'update', 'read', 'delete')
    : `${writeRule(key, 'create', 'update', 'read')}\n${writeRule(removal, 'delete')}`
}
