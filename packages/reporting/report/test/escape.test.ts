import { PLAIN, showControlCharacters } from '@fourtwelve/text'
import { textTable } from '@fourtwelve/text/table'
import { expect, test } from 'vitest'
import { escapeMarkdown, formatCodeSpan, formatCsv } from '../src/escape.ts'

test.each([
  ['<img src=x> `a` | [b](c)', '\\<img src=x\\> \\`a\\` \\| \\[b\\](c)'],
  ['max_retries is _high_', 'max_retries is \\_high\\_'],
  ['1. a\n# b', '1\\. a \\# b'],
  ['GH-12 high-1', 'GH-&#8203;12 high-1'],
  ['@me #1 a@b.c', '@&#8203;me \\#&#8203;1 a@b.c'],
  ['- a', '\\- a'],
  ['1.5s', '1.5s'],
])('%j stays text in Markdown', (text, escaped) => {
  expect(escapeMarkdown(text)).toBe(escaped)
})

test('nothing ends a code span early', () => {
  expect(['', 'a', 'a``b', '`a\n\nb'].map(formatCodeSpan)).toEqual(['', '`a`', '```a``b```', '`` `a  b ``'])
})

test('CSV has no formulas, and keeps its numbers', () => {
  expect(formatCsv([['=1+1', '@a', '-x', -1.5, false, null, 'a,"b"', 'a\nb']])).toBe(
    `'=1+1,'@a,'-x,-1.5,false,,"a,""b""","a\nb"\r\n`,
  )
})

test('control characters become visible, and JSON keeps its meaning', () => {
  const text = '\u001B[2J\r\u009B\u202E\t\r\n'
  expect(showControlCharacters(text)).toBe('\\u001b[2J\\u000d\\u009b\\u202e\t\r\n')
  expect(JSON.parse(showControlCharacters(JSON.stringify(text)))).toBe(text)
})

test('a table measures what the terminal shows', () => {
  const columns = ['a', 'b'].map((title) => ({ title, align: 'left' as const }))
  const rows = ['日本', 'e\u0301', '\u0007', '語'.repeat(8)].map((text) => ({ cells: [{ text }, { text: 'x' }] }))
  expect(textTable(columns, rows, { style: { ...PLAIN, columns: 15 } })).toEqual([
    'a             b',
    '日本          x',
    'e\u0301             x',
    '\\u0007        x',
    '語語語語語…   x',
    '  語語語語語語',
    '  語語',
  ])
})
