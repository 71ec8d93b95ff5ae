/** KV. */

import { added, type ListedDifference } from '../row.ts'

export const SECRETS_ROWS: readonly ListedDifference[] = [
  added(
    /^GET secret\/(?:metadata\/|config$)/,
    'current_metadata_version|metadata_cas_required',
    'https://github.com/openbao/openbao/pull/1372',
  ),
  {
    name: 'a secret has no slash at the end of its path',
    request: /^(?:GET|LIST|DELETE) (?:secret|\$\{run\}-\w+)\/data(?:\/|$)/,
    at: 'answer',
    real: /^(?:204|404|405 1 error occurred:\\n\\t\* unsupported operation)$/,
    ours: '404',
    reason: 'https://github.com/hashicorp/vault/pull/17339',
  },
  {
    name: 'a secret with a slash at the end of its path is explained',
    request: /^GET (?:secret|\$\{run\}-\w+)\/data\//,
    at: 'body',
    real: { errors: [] },
    ours: /"warnings":\["Invalid path for a versioned K\/V secrets engine/,
    reason: 'https://github.com/hashicorp/vault/pull/17339',
  },
]
