/** The requests that replace the mount `secret/` of a new cluster with the one of `vault server -dev-kv-v1`. */

import { vaultRequest, type VaultRequest } from '@fourtwelve/protocol'

const PATH = 'sys/mounts/secret'
const MOUNT = { type: 'kv', description: 'key/value secret storage', options: { version: '1' } }

export const KV_V1_REQUESTS: readonly (VaultRequest & { readonly place: string; readonly key: string })[] = [
  vaultRequest('DELETE', PATH),
  vaultRequest('POST', PATH, { body: { kind: 'json', value: MOUNT } }),
].map((request) => ({ ...request, place: '--kv-v1', key: 'secret/' }))
