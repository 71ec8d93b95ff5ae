/** Entities and groups. */

import type { ListedDifference } from '../row.ts'

export const IDENTITY_ROWS: readonly ListedDifference[] = [
  {
    name: 'a generated name has no namespace',
    request: /^(?:GET identity|POST identity\/lookup)\//,
    at: 'data.name',
    real: /^(?:entity|group)_<hex8>\.root$/,
    ours: (text) => text.replace('.root', ''),
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/identity_store_util.go',
  },
  {
    name: 'an empty list of members is null after a restart',
    request: /^(?:GET identity|POST identity\/lookup)\//,
    at: /^data\.(?:member_\w+|policies|metadata|(?:aliases\[\d\]\.)?custom_metadata)$/,
    real: /^(?:\[\]|null)$/,
    ours: /^(?:null|\{\})$/,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/identity_store_util.go',
  },
]
