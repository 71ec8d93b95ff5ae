import { expect, test } from 'vitest'
import { decodeText } from '../dist/decode-text.js'

test.each([
  ['after a valid U+FFFD', [Buffer.from('\uFFFD\nb\n'), Buffer.of(0xe9), Buffer.from('\nd\n')], 3],
  ['at the end of a cut file', [Buffer.from('a\né').subarray(0, -1)], 2],
  ['at the start', [Buffer.of(0xe9), Buffer.from('\n')], 1],
])('the error names the line of invalid bytes %s', (_, parts, line) => {
  expect(decodeText(Buffer.concat(parts))).toEqual({ error: expect.stringContaining(`line ${line} has bytes`) })
})
