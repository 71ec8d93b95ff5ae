/**
 * Generates the scenario's requests that change a policy or enable a mount which another request depends on. Each job
 * gets a policy or a mount of its own, because overlapping jobs would otherwise undo each other's changes.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { findChangedPolicy, findEnabledMount, nameAfterSession, type Operation } from '../log/operation.ts'
import { cleanName } from '../log/safe-text.ts'
import type { Written } from './flow-line.ts'
import { ALLOW_ALL, inNamespace } from './setup.ts'

/** The name under which a job saves the token that has only the newly written policies. */
export const GRANTED_TOKEN = 'granted'
/**
 * The name of the root token in a scenario. It sends the changes to policies and mounts, because `run --against` allows
 * no other token to do so.
 */
const ROOT = 'root'
const NAME_LENGTH_MAX = 32

function nameForJob(logged: string, label: string): string {
  const name = nameAfterSession(cleanName(logged).replaceAll('.', '-').slice(0, NAME_LENGTH_MAX) || 'new')
  return label === '1' ? name : `${name}-${label}`
}

export function writePolicyChange(operation: Operation, label: string): Written {
  const policy = nameForJob(findChangedPolicy(operation) ?? '', label)
  const path = `sys/policies/acl/${policy}`
  return {
    request: { put: path, body: { policy: ALLOW_ALL } },
    token: ROOT,
    comment: 'a new policy for each job',
    wrote: { path, folder: null, policy },
  }
}

/**
 * Returns a request for an orphan batch token with these policies. No node stores such a token, so every standby
 * accepts it at once, as it does an old token.
 */
export const createGrantedToken = (policies: readonly string[]): JsonObject => ({
  post: 'auth/token/create',
  body: { type: 'batch', no_parent: true, policies },
  save: { [GRANTED_TOKEN]: 'auth.client_token' },
})

/**
 * Generates a request that enables a mount. The mount is always KV version 1, because the log hides the real type, and
 * version 1 can be used as soon as it is enabled.
 */
export function writeMounting(operation: Operation, label: string): Written {
  const logged = findEnabledMount(operation) ?? ''
  const name = nameForJob(logged, label)
  const path = inNamespace(operation.namespace, `sys/mounts/${name}`)
  return {
    request: { post: path, body: { type: 'kv' } },
    token: ROOT,
    comment: 'a new mount for each job',
    isSimilar: logged.startsWith('auth/'),
    wrote: { path, folder: null, mount: inNamespace(operation.namespace, name) },
  }
}
