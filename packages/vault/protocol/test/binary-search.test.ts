import { countLeading } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'

test('countLeading finds every boundary in short lists, by item and by index', () => {
  for (let length = 0; length <= 9; length++) {
    const items = Float64Array.from({ length }, (_, index) => 10 * index)
    for (let count = 0; count <= length; count++) {
      expect(countLeading(items, (item) => item < 10 * count)).toBe(count)
      expect(countLeading(items, (_, index) => index < count)).toBe(count)
    }
  }
})
