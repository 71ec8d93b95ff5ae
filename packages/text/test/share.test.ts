import { formatShare } from '@fourtwelve/text'
import { expect, test } from 'vitest'

test.each([
  [0, ['0%', '0%', '0%']],
  [0.000_012_34, ['0.001%', '0.0012%', '0.00123%']],
  [0.009_99, ['1%', '1%', '0.999%']],
  [0.015_6, ['2%', '1.6%', '1.56%']],
  [0.283, ['28%', '28%', '28.3%']],
  [0.999_99, ['99%', '99%', '99.9%']],
  [1, ['100%', '100%', '100%']],
  [1.234, ['123%', '123%', '123%']],
])('the share %d with one, two and three digits is %j', (share, texts) => {
  expect([1, 2, 3].map((digits) => formatShare(share, digits))).toEqual(texts)
})
