/** docs/vault/secrets.md#new-kv2-mount */

import { expect, test } from 'vitest'
import { failures, simulateText } from '../../../../../checking/scenario/test/simulate-text.ts'

const WAITS = { status: 400, error: 'Waiting for the primary to upgrade' }
const APPLIED = { wait: '100ms' }
const enable = (type: string, more = {}) => ({ node: 'n0', post: 'sys/mounts/kv', body: { type, ...more } })
const read = (expected: unknown, node = 'n1', mount = 'kv') => ({ node, get: `${mount}/config`, expect: expected })
const GIVEN = { requests: [{ put: 'sys/mounts/kv', body: { type: 'kv-v2' } }] }

test.each([
  [
    'refuses reads and writes for a second, even with the index',
    [
      { ...enable('kv-v2'), save: { mounted: 'index' } },
      read(200, 'n0'),
      APPLIED,
      { ...read(WAITS), index: 'mounted' },
      { node: 'n1', post: 'kv/data/a', body: { data: {} }, expect: WAITS },
      read(200, 'n1', 'secret'),
      { wait: '800ms' },
      read(WAITS),
      { wait: '200ms' },
      read(200),
    ],
  ],
  [
    'waits after an upgrade from version 1, and not for version 1 itself',
    [
      enable('kv'),
      APPLIED,
      read(404),
      { node: 'n0', post: 'sys/mounts/kv/tune', body: { options: { version: '2' } } },
      APPLIED,
      read(WAITS),
    ],
  ],
  [
    'serves a given mount at once, and after a tune or a move',
    [
      read(200),
      { node: 'n0', post: 'sys/mounts/kv/tune', body: { description: 'a' } },
      { node: 'n0', post: 'sys/remount', body: { from: 'kv', to: 'moved' } },
      APPLIED,
      read(200, 'n1', 'moved'),
    ],
    { given: GIVEN },
  ],
  [
    'serves a stored mount after a restart',
    [enable('kv-v2'), APPLIED, { kill: 'n1' }, { restart: 'n1' }, APPLIED, read(200)],
  ],
  [
    'does not wait with the switch',
    [enable('kv-v2'), APPLIED, read(200)],
    { server: { switches: { new_kv2_mount: 'ready' } } },
  ],
])('a standby %s', (_, steps, more = {}) => {
  expect(failures(simulateText(JSON.stringify({ topology: { standbys: 2 }, lag: '20ms', steps, ...more })))).toEqual([])
})
