/** Error texts and warnings that many paths share. */

import type { ListedDifference } from '../row.ts'

export const ERRORS_ROWS: readonly ListedDifference[] = [
  {
    name: 'an envelope has no type of mount',
    request: /^/,
    at: /(?:^|\.)mount_type$/,
    real: undefined,
    ours: /^/,
    reason: 'Vault 1.19.0 itself',
  },
  {
    name: 'an unknown token has a second error',
    request: /^/,
    at: 'answer',
    real: '403 permission denied',
    ours: String.raw`403 2 errors occurred:\n\t* permission denied\n\t* invalid token`,
    reason: 'https://github.com/hashicorp/vault/pull/26687',
  },
  {
    name: 'the command line is called vault',
    request: /^/,
    at: 'warnings[0]',
    real: /OpenBao CLI/,
    ours: (text) => text.replace('OpenBao CLI', 'Vault CLI').replace("'bao ", "'vault "),
    reason: 'https://github.com/hashicorp/vault-plugin-secrets-kv/blob/v0.20.0/backend.go',
  },
  {
    name: 'an error names the invalid input',
    request: /^\w+ /,
    at: 'answer',
    real: /^400 (?:Field validation failed: )?error converting input for field "\w+": /,
    ours: (text) => {
      const [, before = '', field = ''] = /^(.*error converting input )(for field "\w+": )/.exec(text) ?? []
      return new RegExp(`^${before}.* ${field}`, 's')
    },
    reason: 'https://nvd.nist.gov/vuln/detail/CVE-2025-4166',
  },
  {
    name: 'of several invalid fields, Go names any',
    request: /^(?:POST|PUT|PATCH) /,
    at: 'answer',
    real: /^400 (?:Field validation failed: )?error converting input for field "\w+": /,
    ours: /^400 (?:Field validation failed: )?error converting input .* for field "\w+": /,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/sdk/framework/field_data.go',
  },
  {
    name: 'an error of a newer JSON decoder',
    request: /^PATCH secret\/metadata\//,
    at: 'answer',
    real: /json: cannot unmarshal .* into Go struct field \.\w+(?:\.\w+)? of type \w+$/,
    ours: (text) => text.replace(/ \.(\w+)(?:\.\w+)? of/, ' KeyMetadata.$1 of'),
    reason: 'https://github.com/hashicorp/vault-plugin-secrets-kv/blob/v0.20.0/path_metadata.go',
  },
  {
    name: 'a name is in double quotes',
    request: /^\w+ (?:cubbyhole|auth\/token\/create)/,
    at: 'answer',
    real: /'service' type tokens$|^400 '\w+' value could not be parsed$/,
    ours: (text) => text.replace(/'(\w+)'/, '"$1"'),
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/router.go',
  },
  {
    name: 'OpenBao names itself',
    request: /^POST (?:.*\/tidy|sys\/remount)/,
    at: 'warnings[0]',
    real: /in OpenBao's server log,|to OpenBao's server logs\.$/,
    ours: (text) => text.replace("OpenBao's", "Vault's"),
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/builtin/credential/approle/path_tidy_user_id.go',
  },
]
