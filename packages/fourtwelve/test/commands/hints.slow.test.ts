/** A hint takes account of the flags that the user has given. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { startIn } from '../start-process.ts'

test('bench shows the highest given lag, without a hint', () => {
  const folder = createFolder('fourtwelve-bench-')
  const { out } = startIn(folder)(...'bench --only capacity --standbys 1 --reads 1 --lags 3s,50ms --out .'.split(' '))
  expect([out.includes('The lag is 3 s'), out.includes('hint:')]).toEqual([true, false])
  expect(readFileSync(join(folder, 'forwarding.svg'), 'utf8')).toContain('and reads once.')
})

test.each([
  ['--lag 5s --balancer plain', 'add --balancer worst-case, or'],
  ['--balancer worst-case', 'add --lag 1s, or'],
])('exec %s suggests only the flag that is missing', (flags, hint) => {
  const program = [process.execPath, '-e', "fetch(process.env.VAULT_ADDR + '/v1/sys/seal-status')"]
  const { err } = startIn(createFolder('fourtwelve-exec-'))(
    'exec',
    '--standbys',
    '1',
    ...flags.split(' '),
    '--',
    ...program,
  )
  expect(err).toContain(hint)
})
