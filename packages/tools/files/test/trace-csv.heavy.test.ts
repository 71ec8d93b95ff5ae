import { MAX_LAG } from '@fourtwelve/runtime-contract'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { MAX_TRACE_VALUES, parseTrace } from '../dist/trace-csv.js'

describe('parseTrace', () => {
  test('reads times in the unit at the end of the name of the column', () => {
    const text = 'at_s,w_ms,w_us,w_s\n1,2.5,2.5,0.25\n2,0,10,1e-3\n'
    expect(parseTrace(text, 'w_ms')).toEqual({ values: [2500, 0] })
    expect(parseTrace(text, 'w_us')).toEqual({ values: [3, 10] })
    expect(parseTrace(text, 'w_s')).toEqual({ values: [250_000, 1000] })
  })
  test.each([
    'time,w_ms\r\r\n1,1\r\r\n2,2\r\r\n',
    '"time","w_ms"\r\r\n"1","1"\r\r\n"2","2"\r\r\n',
    'series,w_ms\nlag{node="n1"},1\nlag{node="n2"},2\n',
    'lag{node="n1"};w_ms\n5" disk;1\n"two\nlines";2\n',
  ])('reads %j', (text) => expect(parseTrace(text, 'w_ms')).toEqual({ values: [1000, 2000] }))
  test('accepts CRLF, empty lines, spaces and quotes', () => {
    const text = '"who, where", "w_ms" ,note\r\n\r\n"a ""b""",  1 ,x\r\n"c,d","2",\r\n'
    expect(parseTrace(text, 'w_ms')).toEqual({ values: [1000, 2000] })
  })
  test.each([
    'time;w_ms\n1;300,5\n2;1500\n',
    'w_ms\n300.5 ms\n1.5 s\n',
    'sep=;\ntime;w_ms\n1;300,5\n;\n2;1.500\n',
    'Lag of "n1"\n\ntime\tW_MS\n\t300.5\n2\t1,500\n',
    'w_ms\r300,5\r1 500\r',
  ])('reads the export %j', (text) => {
    expect(parseTrace(text, 'w_ms')).toEqual({ values: [300_500, 1_500_000] })
  })
  test('needs no newline at the end', () => {
    expect(parseTrace('w_ms\n1\n2', 'w_ms')).toEqual({ values: [1000, 2000] })
  })
  test('returns the values that were written', () => {
    const values = fc.array(fc.integer({ min: 0, max: MAX_LAG }), { minLength: 1, maxLength: 50 })
    fc.assert(
      fc.property(values, (written) => {
        const text = ['n,w_us,w_ms', ...written.map((value, n) => `${n},${value},${value / 1000}`)].join('\n')
        expect(parseTrace(text, 'w_us')).toEqual({ values: written })
        expect(parseTrace(text, 'w_ms')).toEqual({ values: written })
      }),
    )
  })
})

test.each([
  'stat,w_us\nmax,1\nmax,2',
  'node,w_us\nn1,1\neast,2',
  't,stat,w_us\n1,last,1\n2,max,2',
  't,w_us\n30 s,1\n1 min,2',
  'w_us,note\n1,1\n2,restart',
  'w_us,note\n1,1\n2,max',
  'w_us,note\n1,1\n2,total outage',
  'stat,w_us\navg,1\navg,2',
  'node,w_us\neast,1\nmax,2',
  't,w_us\n10:00,1\n,2',
  't,w_us\n10:00,1\nnow,2',
])('%j has no summary row', (text) => {
  expect(parseTrace(text, 'w_us')).toEqual({ values: [1, 2] })
})

test.each(['Total (ms),9', 'Total lag,9', 'Sum of w_ms,9', '95th percentile,9', 'Max,2', 'Mittelwert,9'])(
  '%j is a summary row',
  (row) => {
    expect(parseTrace(`node,w_ms\nn1,1\nn2,2\n${row}`, 'w_ms')).toEqual({
      error: expect.stringMatching(/^line 4: .* summary/),
    })
  },
)

test.each(['10:02', 'now', ''])('the row %j may equal the sum of the rows above it', (label) => {
  expect(parseTrace(`time,w_us\n10:00,100\n10:01,100\n${label},200`, 'w_us')).toEqual({ values: [100, 100, 200] })
})

test.each([
  ['Summe', 'Zeit;w_ms\n10:00;1\n10:01;2\nSumme;3\nMittelwert;1,5'],
  ['Average', 'day,w_ms\n"Monday, January 5, 2026",1\n"Tuesday, January 6, 2026",2\nAverage,1.5'],
  ['Max', 'day,w_ms\n"Monday, January 5, 2026",1\n"Tuesday, January 6, 2026",2\nMax,2'],
  ['Average', 'node,w_ms\neast,1\nwest,2\nAverage,7'],
])('the label %s marks a summary in %j', (label, text) => {
  expect(parseTrace(text, 'w_ms')).toEqual({
    error: `line 4: the row "${label}" looks like a summary, not a measurement: remove it`,
  })
})

describe('an invalid trace', () => {
  test('is rejected with the line and what to do', () => {
    const refused: readonly (readonly [text: string, column: string, error: RegExp])[] = [
      ['w_ms\n1', 'w', /^column "w" has no unit: its name must end in _us, _ms or _s$/],
      ['w_ms\n1', 'ms', /has no unit/],
      ['w_ms\n1', 'w_ns', /has no unit/],
      ['w_ms\n1', 'w_constructor', /has no unit/],
      ['', 'w_ms', /^line 1: no header/],
      ['\n \n', 'w_ms', /^line 1: no header/],
      ['a,b_ms\n1,2', 'w_ms', /^line 1: no column "w_ms": use a, b_ms$/],
      ['\n\nw_ms\n\n', 'w_ms', /^line 3: no values below the header$/],
      ['w_ms\n1\n\n-2', 'w_ms', /^line 4: invalid time "-2": use a decimal number, 0 or greater$/],
      ['w_ms\n1,500', 'w_ms', /^line 2: time "1,500" may have thousands or decimals/],
      ['a;w_ms\n1;1.500', 'w_ms', /thousands or decimals/],
      ['w_ms\nsoon', 'w_ms', /^line 2: invalid time "soon"/],
      ['w_ms,x\n,1', 'w_ms', /^line 2: invalid time ""/],
      ['t,w_ms\n10:00,1\n10:01,2\nTotal,3', 'w_ms', /^line 4: the row "Total" looks like a summary.*remove it$/],
      ['t,node,w_ms\n,"Average:",1\n,n1,1', 'w_ms', /^line 2: the row "Average:"/],
      ['w_ms,node\n1,n1\n1,n1 Total\n2,n2', 'w_ms', /^line 3: the row "n1 Total"/],
      ['Zeit;w_ms\n04.01.2027 10:00;1\n04.01.2027 10:01;2\nSumme;3', 'w_ms', /^line 4: the row "Summe"/],
      ['w_ms\n0x10', 'w_ms', /^line 2: invalid time "0x10"/],
      ['w_ms\nInfinity', 'w_ms', /^line 2: invalid time "Infinity"/],
      ['w_ms\n1e999', 'w_ms', /^line 2: "1e999" is longer than 365 days$/],
      ['w_s\n31536001', 'w_s', /^line 2: "31536001" is longer/],
      ['a,w_ms\n1,2\n3', 'w_ms', /^line 3: 1 fields, but the header has 2$/],
      ['a,w_ms\n1,2,3', 'w_ms', /^line 2: 3 fields, but the header has 2$/],
      ['w_ms\n"1', 'w_ms', /^line 2: unbalanced double quotes/],
      ['w_ms\n"1"2', 'w_ms', /^line 2: text follows the closing quote/],
      ['a,w_ms\n"x" y,1', 'w_ms', /^line 2: text follows the closing quote/],
      ['a,w_ms\nx,1\n\n"y,2\nz,3\nz,4\n', 'w_ms', /^line 4: unbalanced/],
      ['w_ms,a\n1,x\n2,"y\n3,z\n4,"z\n5,z', 'w_ms', /^line 3: unbalanced/],
      ['a,w_ms\r\n"x\r\ny",1\r\nz,oops\r\n', 'w_ms', /^line 4: invalid time/],
      ['a,w_ms\r\r\nx,1\r\r\nz,oops\r\r\n', 'w_ms', /^line 3: invalid time/],
      ['w_ms,"x\n1', 'w_ms', /^line 1: unbalanced/],
    ]
    for (const [text, column, error] of refused) {
      expect(parseTrace(text, column), text).toEqual({ error: expect.stringMatching(error) })
    }
  })
  test('is shown up to a few characters', () => {
    const trace = parseTrace(`w_ms\n${'x'.repeat(100_000)}`, 'w_ms')
    expect('error' in trace && trace.error.length).toBeLessThan(120)
  })
  test('has more than MAX_TRACE_VALUES values', () => {
    const most = `w_us\n${'1\n'.repeat(MAX_TRACE_VALUES)}`
    expect(parseTrace(most, 'w_us')).toHaveProperty('values.length', MAX_TRACE_VALUES)
    expect(parseTrace(`${most}1\n`, 'w_us')).toEqual({
      error: expect.stringMatching(/^line 1000002: more than 1000000/),
    })
  })
  test('never throws', () => {
    fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom('"', ',', '\n', ' ', '1', '.', 'w_ms', 'é') }), (text) => {
        const trace = parseTrace(`w_ms\n${text}`, 'w_ms')
        expect('error' in trace ? trace.error : trace.values).toBeDefined()
      }),
    )
  })
})
