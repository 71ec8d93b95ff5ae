import { parseServeConfig, readScenarioValue } from '@fourtwelve/scenario'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { goodScenario, LEAST, problemLines } from './read-valid-file.ts'

const CLIENTS = `duration: 1s
clients:
  - &first
    name: a
    arrival: once
    retry: { max: 1 }
    flow: [{ get: sys/health }]
  - <<: *first
    name: b
`

const withBody = (body: string): string => `steps: [{ post: a, node: n0, body: ${body} }]`

describe('a merge key', () => {
  test.each([
    ['{ <<: *a, x: 3 }', { x: 3, y: { z: 1 } }],
    ['{ x: 3, <<: *a }', { x: 3, y: { z: 1 } }],
    ['{ <<: *a, y: { w: 2 } }', { x: 1, y: { w: 2 } }],
    ['{ <<: [*b, *a] }', { x: 2, y: { z: 1 } }],
    ['{ <<: *both }', { x: 1, y: { z: 1 } }],
    ['{ <<: { <<: *b, w: 4 } }', { x: 2, w: 4 }],
    ['{ <<: [] }', {}],
    ['{ !!merge <<: *b }', { x: 2 }],
    ['{ "<<": *b }', { '<<': { x: 2 } }],
    ["{ '<<': 1, <<: *b }", { '<<': 1, x: 2 }],
    ['{ !!str <<: *b }', { '<<': { x: 2 } }],
    ['{ x: << }', { x: '<<' }],
  ])('reads %s as %j', (text, value) => {
    const file = `a: &a { x: 1, y: { z: 1 } }\nb: &b { x: 2 }\nboth: &both [*a, *b]\nvalue: ${text}`
    expect(readScenarioValue(file, [])['value']).toEqual(value)
  })

  test('gives the same values as the library `yaml`', () => {
    const mapping = fc.record({
      keys: fc.shuffledSubarray(['a', 'b', 'c', '<<']),
      merged: fc.array(fc.nat(), { maxLength: 3 }),
    })
    fc.assert(
      fc.property(fc.array(mapping, { maxLength: 4 }), (mappings) => {
        const lines = mappings.map(({ keys, merged }, at) => {
          const aliases = merged.map((earlier) => `*m${earlier % (at + 1)}`).join(', ')
          const pairs = keys.map((key) => `${key}: ${key === '<<' ? `[${aliases}]` : at + 1}`)
          return `m${at + 1}: &m${at + 1} { ${pairs.join(', ')} }`
        })
        const text = ['m0: &m0 { a: 0 }', ...lines].join('\n')
        expect(readScenarioValue(text, [])).toEqual(parse(text, { merge: true, maxAliasCount: -1 }))
      }),
    )
  })

  test('works in a scenario, where `--set` changes only the client that it names', () => {
    const { clients } = goodScenario(CLIENTS, { set: [['clients.a.retry.max', '5']] })
    expect(clients.map(({ name, retry }) => `${name} ${retry.max}`)).toEqual(['a 5', 'b 1'])
  })

  test('works in the value of `--set`, and in the configuration of `serve`', () => {
    expect(goodScenario(LEAST, { set: [['topology', '{ <<: { standbys: 3 } }']] }).topology[0].standbys).toBe(3)
    expect(parseServeConfig('<<: { standbys: 4 }', { file: 'c.yaml' }).cluster.topology[0].standbys).toBe(4)
  })

  test('is an error if a no-break space follows it', () => {
    expect(problemLines(CLIENTS.replace('<<: ', '<<:\u00A0'))).toContainEqual(expect.stringContaining('no-break space'))
  })

  test('leaves each error at the line that has the value', () => {
    expect(problemLines(`${CLIENTS.replace('max: 1', 'max: -1')}    arrival: 7`)).toEqual([
      'f.yaml:6:19: clients.0.retry.max: must be at least 0, not -1',
      'f.yaml:6:19: clients.1.retry.max: must be at least 0, not -1',
      expect.stringContaining('f.yaml:10:14: clients.1.arrival: write `arrival: { rate: 7/s }`'),
    ])
  })

  test.each([
    ['{ <<: *none }', 'f.yaml:1:42: no anchor &none before this alias'],
    ['{ <<: {}, <<: {} }', 'f.yaml:1:46: duplicate key "<<": merge a list, as in `<<: [*first, *second]`'],
    ['{ <<: { a: 1, a: 2 } }', 'f.yaml:1:50: duplicate key "a"'],
    ['{ <<: { __proto__: 1 } }', 'f.yaml:1:44: the key "__proto__" is not allowed'],
    ['&self { <<: *self }', 'f.yaml:1:48: an alias is inside its own anchor'],
  ])('refuses %s', (body, problem) => {
    expect(problemLines(withBody(body))).toEqual([problem])
  })

  test.each(['reader', '[{ a: 1 }, 2]', 'null'])('stays a field with a warning if its value is %s', (value) => {
    const warnings: string[] = []
    const text = withBody(`{ <<: ${value} }`)
    goodScenario(text, { warn: (warning) => warnings.push(warning) })
    expect(readScenarioValue(text, []).steps[0].body).toEqual({ '<<': parse(value) })
    expect(warnings).toEqual([expect.stringContaining('f.yaml:1:38: warning: `<<` merges only mappings')])
  })

  test('counts toward the limit on values, even if the merged keys replace each other', () => {
    const levels = Array.from({ length: 9 }, (_, at) => `m${at + 1}: &m${at + 1} { <<: [${`*m${at}, `.repeat(9)}] }`)
    expect(problemLines(['m0: &m0 { a: 1 }', ...levels].join('\n'))).toEqual([
      expect.stringContaining('more than 100000 values after expanding aliases'),
    ])
  })
})
