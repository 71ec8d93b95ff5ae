import { expect, test } from 'vitest'
import type { Exchange } from '../dist/gateway/exchanges.js'
import { choosePositions, createLocator, listPositions } from '../dist/gateway/positions.js'

const toPositions = (keys: readonly string[]) =>
  listPositions(keys.map((key) => ({ key, kind: 'read', previous: null, userAgent: '' }) as Exchange))

test('finds equal requests by their order, and a generated name by its shape', () => {
  const locator = createLocator(toPositions(['GET kv/a', 'PUT kv/x1', 'GET kv/x1', 'GET kv/a', 'GET kv/x1']))
  const keys = ['GET kv/a', 'PUT kv/x2', 'GET kv/x2', 'GET sys/other', 'GET kv/a', 'GET kv/x2', 'GET kv/a']
  expect(keys.map((key) => locator.take(key)?.number)).toEqual([1, 2, 3, undefined, 4, 5, undefined])
})

test('of too many requests, chooses the first, the last and the unusual ones', () => {
  const loop = Array.from({ length: 500 }, (_, at) => `GET kv/${at}`)
  const chosen = choosePositions(toPositions([...loop, 'PUT kv/a', ...loop]), 4)
  expect(chosen.map(({ number }) => number)).toEqual([1, 2, 501, 1001])
})
