/** Messages for invalid YAML. */

import { formatProblem, parseScenario, STARTER_SCENARIO } from '@fourtwelve/scenario'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'

const messages = (text: string): readonly string[] => {
  const read = parseScenario(text, { file: 'f.yaml' })
  return 'problems' in read ? read.problems.map(formatProblem) : []
}

const WRONG_INDENTATION =
  'wrong indentation: all keys of a mapping, and all items of a list, must start in the same column'

describe('a syntax error', () => {
  test('is reported with its place, an explanation, the line, and a caret below the column', () => {
    expect(messages('question: why\nsteps:\n  - { node: n1, get: x\n  - { node: n2, get: y }\n')).toEqual([
      [
        'f.yaml:4:3: missing } for an earlier {: add it, and indent the lines between them',
        '      - { node: n2, get: y }',
        '      ^',
      ].join('\n'),
    ])
    expect(messages('question: what: now')).toEqual([
      [
        'f.yaml:1:11: a value contains another "key: value": put text with a colon in quotes, or start a mapping on the next line',
        '    question: what: now',
        '              ^',
      ].join('\n'),
    ])
  })

  test.each([
    ['question: [a', '1:13', 'missing ] for an earlier [: add it, and indent the lines between them'],
    ['question: { a: 1\n\n\n', '1:17', 'missing } for an earlier {: add it, and indent the lines between them'],
    [
      'question: a: b',
      '1:11',
      'a value contains another "key: value": put text with a colon in quotes, or start a mapping on the next line',
    ],
    ['question: !secret x', '1:11', 'tags such as !name are not supported: remove it, or put the value in quotes'],
    ['steps:\n\t- a', '2:1', 'indented with a tab: use spaces'],
    ['question: "why', '1:15', 'missing closing "'],
    ["question: 'why\nseed: 1\n", '2:8', "missing closing '"],
    [
      "question: 'it's'",
      '1:15',
      'unexpected text after a value: put the whole value in quotes, or correct the indentation',
    ],
    ['question: @me', '1:11', 'a value cannot start with @: put it in quotes'],
    ['question: %a', '1:11', 'a value cannot start with %: put it in quotes'],
    [
      'question: "a\\q"',
      '1:13',
      'invalid escape \\q in double quotes: write \\\\ for a backslash, or use single quotes',
    ],
    [
      'question:why\nseed: 1',
      '1:1',
      'expected "key: value": add the colon and a space after it, and put each key on its own line',
    ],
    [
      'seed: 1\n  name: a',
      '1:7',
      'a value contains another "key: value": put text with a colon in quotes, or start a mapping on the next line',
    ],
    [
      'seed: 1\n- a',
      '2:1',
      'expected "key: value": add the colon and a space after it, and put each key on its own line',
    ],
    ['steps: - a', '1:8', 'a list cannot start here: start it on the next line'],
    ['steps:\n   - a\n  - b', '3:1', 'the items of a list must have the same indentation'],
    ['- - a\n  b: 1', '2:1', WRONG_INDENTATION],
    ['seed: 1\n\n# A comment.\n  name: a\nanswer: b', '4:1', WRONG_INDENTATION],
    ['steps: [a,,b]', '1:11', 'unexpected comma: remove it'],
    ['steps: []]', '1:10', '] without [: add or remove one'],
    [
      'question: >why\n  b',
      '1:12',
      'text after | or > must start on the next line and be indented; it cannot be inside { } or [ ], nor can "- item" lines',
    ],
    ['question: "a"#b', '1:14', 'missing space before #'],
    ['question: &a &b c', '1:14', 'invalid anchor (&) or alias (*): write the value itself, or put it in quotes'],
    ['%FOO\n---\nseed: 1', '1:1', 'lines that start with % are not supported: remove it'],
    [`${'x'.repeat(1100)}: 1`, '1:1', 'a key is longer than 1024 characters: put text with a colon in quotes'],
  ])('%j', (text, place, words) => {
    const [first = ''] = messages(text)
    expect(first).toContain(`f.yaml:${place}: ${words}`)
    const [line = '', shown = '', caret = ''] = first.split('\n')
    const [at, column] = place.split(':').map(Number)
    expect(line).toContain(words)
    expect(shown.trim()).toBe((text.split('\n')[(at ?? 0) - 1] ?? '').trim().slice(0, 100))
    expect(caret).toBe(`${' '.repeat(4 + (column ?? 0) - 1)}^`)
  })

  test('in a long line shows only the part around it', () => {
    const [first = ''] = messages(`question: "${'a'.repeat(200)}" b ${'c'.repeat(200)}`)
    const [, shown = '', caret = ''] = first.split('\n')
    expect(shown.length).toBeLessThanOrEqual(104)
    expect(shown.at(caret.indexOf('^'))).toBe('b')
  })

  test('is printed without control characters', () => {
    expect(messages('question: "\u001b[31m" b')[0]?.split('\n').slice(1)).toEqual([
      '    question: " [31m" b',
      '                      ^',
    ])
  })
})

test('errors of random edits never have the message of the YAML parser', () => {
  const edit = fc.record({
    at: fc.nat(STARTER_SCENARIO.length),
    by: fc.constantFrom('\n', ': ', '{ ', ' ]', '"', "'", '\t', '\n\t', '- ', '@', '&a ', '!x ', '|', '#', ','),
  })
  fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), fc.nat(STARTER_SCENARIO.length), (edits, end) => {
      const text = edits.reduce((now, { at, by }) => now.slice(0, at) + by + now.slice(at), STARTER_SCENARIO)
      for (const line of messages(text.slice(0, end))) {
        expect(line).not.toMatch(/invalid YAML|Unexpected|Implicit|must be sufficiently|not allowed in/)
      }
    }),
  )
})

describe('a placeholder without quotes', () => {
  const withRequest = (request: string): string => `duration: 1s
clients:
  - name: a
    arrival: once
    flow:
      - ${request}
      - get: secret/data/\${session}
      - { get: 'secret/data/\${session}' } # \${session}
lag: 1s
`

  test.each([
    ['{ get: secret/data/${session} }', 16],
    ['{ get: secret/data/${session}/a, token: root }', 16],
    ['{ put: a, body: { b: [${session}] } }', 31],
    ['{ put: a, body: { ${session}: 1 } }', 27],
  ])('in %s is one error, at the start of its value', (request, column) => {
    expect(messages(withRequest(request))).toEqual([expect.stringMatching(`^f.yaml:6:${column}: .* needs quotes`)])
  })

  test('does not hide another mistake, and is not blamed for one', () => {
    const other = expect.stringContaining('f.yaml:10:11: a value contains another')
    const withOther = (request: string) => messages(`${withRequest(request)}question: a: b`)
    expect(withOther('{ get: ${session} }')).toEqual([expect.stringContaining('needs quotes'), other])
    expect(withOther('{ get: a }')).toEqual([other])
  })
})
