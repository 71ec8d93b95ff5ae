import { Script } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { testPattern } from '../../../checking/scenario/dist/evaluate/patterns.js'
import { limitPatterns } from '../../dist/inputs/limit-patterns.js'

/** Checks the result of a match, and returns whether the match ran under a timeout. */
function usesTimeout(pattern: string, text: string): boolean {
  const timed = vi.spyOn(Script.prototype, 'runInContext').mockClear()
  onTestFinished(() => timed.mockRestore())
  limitPatterns()
  expect(testPattern(pattern, text)).toBe(new RegExp(pattern).test(text))
  return timed.mock.calls.length > 0
}

test.each([
  ['^(blue|green)$', 'blue'],
  ['^v?\\d+\\.\\d+\\.\\d+(?:-rc)?$', '1.19.0'],
  ['^(\\d{1,3}\\.){3}\\d{1,3}$', '10.0.0.1'],
  ['^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$', 'a'.repeat(36)],
  ['^hv(s|b)\\.[\\w-]+$', `hvb.${'a'.repeat(1_000)}`],
  ['\\(a+\\)+[(|)*]', 'a'.repeat(40)],
])('%s needs no timeout', (pattern, text) => {
  expect(usesTimeout(pattern, text)).toBe(false)
})

test.each([
  '^(a+)+$',
  '^(a|a)*?$',
  '^((a|aa))+$',
  '^(?<name>a?){40}$',
  '^(?=(a{1,2}){2,}$)',
  '^([)]|a|\\)|a)+$',
  '^(a+)\\1$',
  '^a((){99999}){99999}',
  `^${'(a|a)'.repeat(40)}$`,
  `^${'a?'.repeat(40)}$`,
  `^${'a*'.repeat(8)}$`,
])('%s gets a timeout, except for a text that it has matched before', (pattern) => {
  const texts = ['b', 'b', 'c', 'b'].map((letter) => letter.repeat(40))
  expect(texts.map((text) => usesTimeout(pattern, text))).toEqual([true, false, true, false])
})

test('a simple pattern gets a timeout on a long text', () => {
  expect(usesTimeout('a*b', 'b'.repeat(100_000))).toBe(true)
})
