/** The user name of a rejected login may be a password that was typed into the wrong field. */

import { expect, test } from 'vitest'
import { runCase } from './run-case.ts'

test.each([
  'login auth/userpass login/hunter-two error: invalid credentials',
  'login auth/ldap login/hunter/two error: ldap operation failed',
  'login auth/userpass login/hunter-two error: permission denied',
  "update team auth/userpass/login/hunter-two type: '', error: permission denied",
])('no output has the name in: %s', async (rejected) => {
  const output = await runCase(`-- options --
{ show: [verbose, json, comments] }
-- log --
15 jobs every 5s
  0   n0  admin  update auth/userpass users/ann
  30  n1  -      ${rejected}
  1s  n0  ann#$n login  auth/userpass login/ann
  2s  any ann#$n ${rejected}
`)
  expect(output).toContain('login/ann')
  expect(output).not.toMatch(/hunter|\btwo-/)
})
