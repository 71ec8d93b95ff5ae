import { readVaultConfig } from '@fourtwelve/files/vault-config'
import { expect, test } from 'vitest'

const read = (...texts: string[]) =>
  readVaultConfig(
    texts.map((text) => ({ path: 'bao.hcl', text })),
    'openbao',
  )
const listen = (...lines: string[]) => `listener "tcp" {\naddress = "10.1.2.3:8200"\n${lines.join('\n')}\n}\n`

const FORWARD = 'consistency_missing_header_forward = true'
const [PLAIN, FORWARDING] = [{ address: ':8200' }, { consistency_missing_header_forward: true }]

test.each([
  ['consistency_missing_header_forward', 'true', null, false],
  ['consistency_missing_header_forward', '"true"', 'false', false],
  ['consistency_fallback_behavior', '"forward-active-node"', null, 'fail'],
  ['consistency_fallback_behavior', '"forward-active-node"', '""', 'fail'],
  ['consistency_max_index_wait', '"1s"', '"900ms"', '900ms'],
  ['consistency_max_index_wait', '"1s"', '0', '25ms'],
  ['consistency_max_index_wait', '"10ms"', null, '10ms'],
])('listeners with %s = %s and %s get %s, in any order and in any number of files', (name, one, other, weakest) => {
  const listeners = [listen(`${name} = ${one}`), listen(other === null ? '' : `${name} = ${other}`)]
  for (const files of [listeners, listeners.toReversed()].flatMap((texts) => [texts, [texts.join('')]])) {
    const { server, warnings, ignored } = read(...files)
    expect(server).toEqual({ listener: { [name]: weakest } })
    expect(warnings).toEqual([expect.stringContaining(`the weakest values: ${name} = ${JSON.stringify(weakest)}.`)])
    expect(warnings[0]).not.toContain('10.1.2.3')
    expect(ignored).toEqual(['listener.address'])
  }
})

test.each([
  `listener "tcp" {}\n${listen(FORWARD)}`,
  `listener "unix" { address = "/run/bao.sock" }\n${listen(FORWARD)}`,
  `listener "tcp" { telemetry { unauthenticated_metrics_access = true } } listener "tcp" { ${FORWARD} }`,
  `listener { tcp { address = ":8200" } tcp { ${FORWARD} } }`,
  `listener { type = "tcp" }\nlistener {\ntype = "tcp"\n${FORWARD}\n}`,
  JSON.stringify({ listener: [{ tcp: PLAIN }, { tcp: FORWARDING }] }),
  JSON.stringify({ listener: { tcp: [PLAIN, FORWARDING] } }),
  JSON.stringify({ listener: { unix: PLAIN, tcp: FORWARDING } }),
])('two listeners are told apart in %j', (text) => {
  expect(read(text).server).toEqual({ listener: { consistency_missing_header_forward: false } })
})

test.each([
  [[listen(FORWARD, 'telemetry { unauthenticated_metrics_access = true }')]],
  [[listen(FORWARD), 'ui = true']],
  [[listen(FORWARD) + listen('consistency_missing_header_forward = "true"')]],
  [[JSON.stringify({ listener: [{ tcp: [{ ...PLAIN, ...FORWARDING }] }] })]],
  [[JSON.stringify({ listener: [{ type: 'tcp', ...PLAIN, ...FORWARDING }] })]],
])('listeners that agree keep their option, without a warning (%#)', (texts) => {
  expect(read(...texts)).toMatchObject({ server: { listener: FORWARDING }, warnings: [] })
})

test('a default value and an equal duration in another unit are no difference', () => {
  const [wait, fail] = ['consistency_max_index_wait', 'consistency_fallback_behavior = "fail"']
  expect(read(listen(`${wait} = "1s"`, fail), listen(`${wait} = "1000ms"`))).toMatchObject({
    server: { listener: { [wait]: '1s', consistency_fallback_behavior: 'fail' } },
    warnings: [],
  })
})

test('an invalid value is an error, although another listener is weaker', () => {
  expect(() => read(listen() + listen('consistency_fallback_behavior = "retry"'))).toThrow(
    'bao.hcl:7: listener.consistency_fallback_behavior',
  )
})

test.each([
  [listen('max_request_duration = "60s"'), ['listener']],
  [listen(FORWARD, 'max_request_duration = "60s"'), ['listener.address', 'listener.max_request_duration']],
  [JSON.stringify({ listener: [{ type: 'tcp', ...PLAIN, ...FORWARDING }] }), ['listener.type', 'listener.address']],
])('in %j, the settings %j are listed as ignored', (text, ignored) => expect(read(text).ignored).toEqual(ignored))
