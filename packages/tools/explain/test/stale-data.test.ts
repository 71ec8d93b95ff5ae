/** The general patterns for stale data match other engines too, but no text that lag cannot cause. */

import { expect, it } from 'vitest'
import { explain } from '../dist/index.js'

const cli = (path: string, status: number, message: string): string =>
  `URL: PUT https://v/v1/${path}\nCode: ${status}. Errors:\n\n* ${message}\n`

it.each([
  [cli('database/static-creds/shop', 400, 'unknown role: shop'), 'object-missing'],
  [cli('aws/creds/deploy', 400, 'Role "deploy" not found'), 'object-missing'],
  ['VaultException: Status 400 Bad Request: unknown role ci', 'object-missing'],
  [`Vault returned status 500\n\n${cli('identity/group', 500, 'invalid entity ID "a"')}`, 'object-missing'],
  [cli('sys/mounts/a', 400, 'path is already in use at a/'), 'object-in-use'],
  [cli('auth/kubernetes/login', 403, 'service account name not authorized'), 'setting-forbids'],
  [cli('auth/approle/role/a/secret-id', 404, 'role "a" does not exist'), 'entity-or-role-missing'],
])('names lag as a possible cause of %j', (text, name) => {
  expect(explain(text).errors).toMatchObject([{ name, lag: 'possibly', from_vault: true }])
})

it.each([
  cli('database/creds/a', 500, 'pq: role "a" does not exist'),
  cli('aws/creds/a', 400, 'Error assuming role: role a not found'),
  cli('auth/jwt/role/a', 400, 'unknown role type: x'),
  cli('transit/keys/a', 400, 'unknown key type x'),
  cli('identity/group', 400, 'invalid group type "x"'),
  cli('auth/jwt/login', 400, 'error validating token: malformed jws'),
  cli('auth/approle/login', 400, 'missing role_id'),
  cli('auth/approle/rolle/a', 404, 'unsupported path'),
  cli('sys/policy/a', 400, 'invalid request'),
  cli('auth/token/create', 400, 'batch tokens cannot be root tokens'),
  'batch tokens cannot be renewed',
  'ERROR: role "app" does not exist',
  'useradd: group docker does not exist',
  'postgres\n* role "app" does not exist',
])('does not blame lag for %j', (text) => {
  expect(explain(text).errors.filter(({ lag }) => lag !== 'no')).toEqual([])
})
