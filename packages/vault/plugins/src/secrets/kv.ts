/** The key/value secrets engine. The option `version` of a mount chooses between two APIs. */

import type { PathSpec, SecretsEngine } from '@fourtwelve/vault-sdk'
import { KV_EVENT_TYPES } from './kv2/kv-events.ts'
import { SECRET } from './kv1.ts'
import { CONFIG } from './kv2/config.ts'
import { DATA } from './kv2/data.ts'
import { INVALID_PATH } from './kv2/invalid-path.ts'
import { METADATA } from './kv2/metadata.ts'
import { SUBKEYS } from './kv2/read-version.ts'
import { upgradeSecrets } from './kv2/upgrade.ts'
import { VERSIONS_PATHS } from './kv2/versions.ts'

/** The empty path is included, so that the root of the mount can be listed. */
const VERSION_1 = [{ ...SECRET, path: '' }, SECRET]

/** The order matters: the last one matches every path. */
const VERSION_2 = [
  ...[CONFIG, DATA, { ...METADATA, path: 'metadata' }, METADATA, ...VERSIONS_PATHS, SUBKEYS].map((spec): PathSpec => ({
    ...spec,
    needsUpgrade: true,
  })),
  { ...INVALID_PATH, path: '' },
  INVALID_PATH,
]

export const kv: SecretsEngine = {
  type: 'kv',
  aliases: new Map([
    ['generic', null],
    ['kv-v1', '1'],
    ['kv-v2', '2'],
  ]),
  versions: ['1', '2'],
  pluginVersion: 'v0.20.0+builtin',
  eventTypes: KV_EVENT_TYPES,
  upgrade: upgradeSecrets,
  paths: (options) => (options?.['version'] === '2' ? VERSION_2 : VERSION_1),
}
