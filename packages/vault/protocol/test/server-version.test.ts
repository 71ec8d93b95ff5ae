import { isVersionAtLeast, parseVersion } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'

test.each([
  ['v1.19.0+ent', [1, 19, 0], true],
  ['1.19', [1, 19, 0], true],
  ['2.0.1-rc1', [2, 0, 1], true],
  ['1.9.20', [1, 9, 20], false],
  ['latest', null, false],
  ['', null, false],
])('"%s" is read as %j', (text, numbers, isAtLeast) => {
  expect([parseVersion(text), isVersionAtLeast(text, 1, 19)]).toEqual([numbers, isAtLeast])
})
