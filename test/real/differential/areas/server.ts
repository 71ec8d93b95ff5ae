/** The state of the server, its keys and tools, and every path below `sys/` that no other area has. */

import * as fc from 'fast-check'
import { oneOf, step, type Area } from './area.ts'

const STATUS = fc.constantFrom('health', 'seal-status', 'leader', 'init', 'ha-status', 'key-status', 'host-info')
const HEALTH = fc.constantFrom('standbyok=true', 'activecode=299', 'activecode=x', 'standbycode=200')

const KEY = fc.constantFrom('${unsealKey}', '${unsealKey}', 'ab'.repeat(32), 'ab')
/** Nobody verifies the new key, so the old one stays valid. */
const REKEY = { secret_shares: 1, secret_threshold: 1, require_verification: true }

export const server: Area = {
  name: 'server',
  paths: { 'sys/': 'sys/' },
  parameters: {
    ':source': ['platform', 'all', 'none'],
    ':urlbytes': ['8', '32', 'x'],
    ':urlalgorithm': ['sha2-256', 'sha2-512', 'sha3-224', 'none'],
    ':type': ['auth', 'secret', 'database', 'none'],
  },
  bodies: {
    ':urlalgorithm?': { input: 'YQ==' },
    'rekey/init': REKEY,
    unseal: { key: '${unsealKey}' },
    'decode-token': { otp: 'ab', encoded_token: 'AAA' },
  },
  values: {
    format: ['hex', 'base64', 'none'],
    algorithm: ['sha2-384', 'none'],
    require_verification: [true, 'true'],
    max_operations: [2_000_000, 1],
  },
  opening: [],
  steps: oneOf(
    [1, fc.constant(step('POST', 'sys/generate-root/attempt', {}, { save: { nonce: 'nonce' } }))],
    [1, KEY.map((key) => step('POST', 'sys/generate-root/update', { key, nonce: '${nonce}' }))],
    [1, fc.constant(step('POST', 'sys/rekey/init', REKEY, { save: { nonce: 'nonce' } }))],
    [1, KEY.map((key) => step('POST', 'sys/rekey/update', { key, nonce: '${nonce}' }))],
    [
      2,
      fc
        .tuple(fc.constantFrom('GET', 'GET', 'HEAD', 'PATCH'), STATUS)
        .map(([method, path]) => step(method, `sys/${path}`, undefined, { token: null })),
    ],
    [1, HEALTH.map((query) => step('GET', `sys/health?${query}`, undefined, { token: null }))],
  ),
}
