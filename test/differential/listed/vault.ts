/** Where fourtwelve differs from Vault 1.19.0. docs/compatibility.md#api-differences has each row, by its name. */

import type { ListedDifference } from './row.ts'

const unfixed = (name: string, request: RegExp): readonly ListedDifference[] =>
  [
    { real: /^/, ours: /^/ },
    { real: /^/, ours: undefined },
    { real: undefined, ours: /^/ },
  ].map((answers) => ({ name, request, at: /^/, ...answers, reason: 'It is a fault of fourtwelve.' }))

export const VAULT_ROWS: readonly ListedDifference[] = [
  {
    name: 'several invalid fields',
    request: /^(?:POST|PUT|PATCH) /,
    at: 'answer',
    real: /^400 (?:Field validation failed: )?error converting input .* for field "\w+": /,
    // The error of the same field must be the same.
    ours: (text) =>
      new RegExp(`^${/^400 \D*?error converting input/.exec(text)?.[0]}(?!.*${/ for field "\w+"/.exec(text)?.[0]})`),
    reason: 'Vault names any one of them, in the random order of a Go map.',
  },
  ...unfixed('system paths', /^\w+ sys\/(?!polic|capabilities|wrapping)/),
  ...unfixed('identity', /^\w+ identity\//),
  ...unfixed('database', /^\w+ \$\{run\}-db\//),
  ...unfixed('tidying and accessors', /tidy|token\/accessors/),
  ...unfixed('logins', /-users\/login\/|-(?:jwt|oidc)\/(?:config|login)/),
]
