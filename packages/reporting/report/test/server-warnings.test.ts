/** The advice repeats what `import` has guessed, and says why standbys that forward need no change. */

import { expect, test } from 'vitest'
import { load } from '../../../checking/comparison/test/run-comparison.ts'
import { listServerWarnings } from '../dist/compare/server-warnings.js'

test.each([
  [{}, []],
  [{ guessed: 'edition,storage' }, ['Vault Enterprise is a guess', 'Integrated storage is a guess']],
  [{ guessed: 'storage', 'server.switches.storage': 'consul' }, []],
  [{ guessed: 'storage', dialect: 'openbao' }, []],
  [{ guessed: 'shared-storage', 'server.switches.storage': 'consul' }, ['import again with --dialect openbao']],
  [{ guessed: 'shared-storage', dialect: 'openbao' }, ['far fewer stale values']],
  [{ 'server.switches.edition': 'community' }, ['standbys of Vault Community forward']],
  [{ dialect: 'openbao', 'server.version': '2.4.4' }, ['before you move to OpenBao 2.5 or later']],
])('%j gives the warnings %j', (flags, warnings) => {
  expect(listServerWarnings(load('job', flags))).toEqual(warnings.map((text) => expect.stringContaining(text)))
})
