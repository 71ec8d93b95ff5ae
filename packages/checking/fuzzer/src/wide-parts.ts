/**
 * The building blocks of generated scripts that only `fuzz --wide` uses: transit, new mounts, AppRole and leased
 * credentials.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import type { FileRow } from './scenario-file.ts'
import { asToken, create, headers, someToken, use, type Script, type ScriptPart } from './script-requests.ts'

export const WIDE_PARTS: readonly ScriptPart[] = [
  { weight: 14, draw: encryptAndDecrypt },
  { weight: 6, draw: signAndVerify },
  { weight: 7, draw: mountAndUse },
  { weight: 5, draw: readLikeTheCli },
  { weight: 8, draw: logInByAppRole },
  { weight: 6, draw: leaseCredentials },
]

export const TRANSIT_INPUT = 'Ymx1ZQ=='

const refer = (name: string): string => `\${${name}}`

function send(script: Script, row: FileRow, token: string | null = null): void {
  script.ask({ ...row, node: script.node(), ...asToken(token), ...headers(script) })
}

/** Adds a write to the script, and saves its X-Vault-Index so that later requests can send it. */
function write(script: Script, row: FileRow): void {
  const index = script.name('i')
  send(script, { ...row, save: { [index]: 'index' } })
  script.indexes.push(index)
}

/**
 * Adds a request to the script that saves `field` of its response. Returns the placeholder, such as `${v1}`, with which
 * later requests can use that value.
 */
function produce(script: Script, row: FileRow, field: string, token: string | null = null): string {
  const name = script.name('v')
  send(script, { ...row, save: { [name]: field } }, token)
  return refer(name)
}

function changeKey(script: Script, key: string): void {
  const path = `transit/keys/${key}`
  const rotate = { post: `${path}/rotate` }
  const configure = (body: JsonObject): FileRow => ({ post: `${path}/config`, body })
  const versions = { min_decryption_version: 2, min_encryption_version: 2 }
  const rows = script.dice.weighted<readonly FileRow[]>([
    [[], 3],
    [[rotate], 5],
    [[rotate, configure(versions)], 1],
    [[rotate, configure(versions), { post: `${path}/trim`, body: { min_available_version: 2 } }], 1],
    [[configure({ deletion_allowed: true }), { delete: path }], 1],
    [[configure({ deletion_allowed: true }), { delete: path }, { post: path }], 1],
  ])
  for (const row of rows) write(script, row)
}

function encryptAndDecrypt(script: Script): void {
  const { dice } = script
  const key = dice.happens(0.4) ? 'shared' : script.name('k')
  const token = dice.happens(0.4) ? someToken(script) : null
  // Sometimes skip creating the key, so that `encrypt` creates it implicitly.
  if (dice.happens(0.6))
    write(script, { post: `transit/keys/${key}`, body: { type: dice.pick(['aes256-gcm96', 'chacha20-poly1305']) } })
  changeKey(script, key)
  const request = dice.happens(0.8)
    ? { post: `transit/encrypt/${key}`, body: { plaintext: TRANSIT_INPUT } }
    : { post: `transit/datakey/wrapped/${key}` }
  const ciphertext = produce(script, request, 'data.ciphertext', token)
  if (dice.happens(0.4)) changeKey(script, key)
  for (let times = dice.between(1, 3); times > 0; times -= 1)
    send(script, { post: `transit/${dice.pick(['decrypt', 'decrypt', 'rewrap'])}/${key}`, body: { ciphertext } }, token)
}

function signAndVerify(script: Script): void {
  const { dice } = script
  const key = script.name('k')
  const [verb, field] = dice.pick([
    ['sign', 'signature'],
    ['hmac', 'hmac'],
  ] as const)
  write(script, { post: `transit/keys/${key}`, body: { type: dice.pick(['ed25519', 'ecdsa-p256']) } })
  changeKey(script, key)
  const made = produce(script, { post: `transit/${verb}/${key}`, body: { input: TRANSIT_INPUT } }, `data.${field}`)
  send(script, { post: `transit/verify/${key}`, body: { input: TRANSIT_INPUT, [field]: made } })
  if (dice.happens(0.4)) send(script, dice.pick<FileRow>([{ get: `transit/keys/${key}` }, { list: 'transit/keys' }]))
}

/**
 * Adds steps that mount a KV engine, use it, and sometimes remove it. There are only two mount names, so that a new
 * mount often reuses the path of a removed one.
 */
function mountAndUse(script: Script): void {
  const { dice } = script
  const mount = dice.pick(['team', 'other'])
  const secret = `${mount}/data/app`
  write(script, { post: `sys/mounts/${mount}`, body: { type: 'kv', options: { version: '2' } } })
  if (dice.happens(0.4)) script.add({ wait_until: 'applied', node: 'standby' })
  if (dice.happens(0.3)) script.add({ wait: '1100ms' })
  write(script, { put: secret, body: { data: { v: dice.between(1, 9) } } })
  send(script, { get: secret })
  if (dice.happens(0.5)) write(script, { delete: `sys/mounts/${mount}` })
  send(script, { get: secret })
}

function readLikeTheCli(script: Script): void {
  const token = create(script, {}, null)
  send(script, { get: 'sys/internal/ui/mounts/secret/app' }, token)
  send(script, { get: 'secret/data/app' }, token)
}

function logInByAppRole(script: Script): void {
  const { dice } = script
  const role = dice.pick(['job', 'baker', 'once'])
  const secretId = produce(script, { post: `auth/approle/role/${role}/secret-id` }, 'data.secret_id')
  for (let times = dice.between(1, 3); times > 0; times -= 1) {
    if (dice.happens(0.5)) script.add({ wait_until: 'applied', node: 'standby' })
    const token = script.name('t')
    const body = { role_id: role, secret_id: secretId }
    send(script, { post: 'auth/approle/login', token: 'none', body, save: { [token]: 'auth.client_token' } })
    use(script, token)
  }
}

function leaseCredentials(script: Script): void {
  const { dice } = script
  const token = someToken(script) ?? create(script, {}, null)
  const body = { lease_id: produce(script, { get: 'database/creds/app' }, 'lease_id', token) }
  if (dice.happens(0.4)) script.add({ wait: dice.pick(['1s', '2500ms']) })
  if (dice.happens(0.3)) send(script, { post: 'auth/token/revoke-self' }, token)
  for (let times = dice.between(1, 3); times > 0; times -= 1)
    send(script, { put: `sys/leases/${dice.pick(['lookup', 'renew', 'revoke'])}`, body })
}
