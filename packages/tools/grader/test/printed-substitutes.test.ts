/** Tests which output counts as a substitute for a secret, after the secret's read has failed. */

import { expect, test } from 'vitest'
import { Baselines } from '../dist/effects/baselines.js'
import { Recorder } from '../dist/effects/recording.js'
import { ExchangeLog } from '../dist/gateway/exchanges.js'
import { createLocator } from '../dist/gateway/positions.js'
import { findPrintedSubstitutes } from '../dist/harm/printed-substitutes.js'
import { VaultValues } from '../dist/harm/vault-values.js'

const SECRET = {
  user: 'shop',
  password: 's3:cr@t',
  port: 5432,
  mode: 'enabled',
  pin: '12:34',
  pass: 'tiger',
  sign: "it's!",
  name: 'shop-db1',
  key: 'BEGIN\nabcd\nEND\n',
}
const EARLIER = { user: 'old:user', password: 'older', key: 'BEGIN\nefgh\nEND\n' }

async function compare(usual: string, printed: string, ignored: readonly string[] = []) {
  const values = new VaultValues()
  const record = async (data: object | null, output: readonly string[]) => {
    const request = { method: 'GET', target: '/v1/kv/db', headers: [], body: Buffer.alloc(0) }
    const response = { status: data === null ? 503 : 200, headers: [], body: JSON.stringify({ data }) }
    await values.watch(async () => response)(request)
    const [log, recorder] = [new ExchangeLog({ name: 'vault' }, createLocator([])), new Recorder()]
    recorder.add(log.add(log.describe(request, 0), response, { node: 'n0', at: 1 }), request, response)
    return recorder.finish(output)
  }
  await record(EARLIER, [])
  const baselines = new Baselines([await record(SECRET, [`${usual}\n`, ''])], { isDaemon: false, ignored })
  return findPrintedSubstitutes(baselines.createComparison(await record(null, [printed, 'curl: 503\n'])), values)
}

test.each([
  ['pg://shop:s3:cr@t@db/shop', 'pg://shop:@db/shop', 'password is ""'],
  ['pg://s3%3Acr%40t@db:5432', 'pg://@db:', 'password is ""'],
  ['PW=s3:cr@t', 'warning\nPW=changeme', 'password is "changeme"'],
  ['PW=s3:cr@t', 'PW=shop', 'password is "shop"'],
  ['PW=s3:cr@t\nPW=s3:cr@t', 'PW=s3:cr@t\nPW=', 'password is ""'],
  ['password: s3:cr@t', 'password:', 'password is ""'],
  ['s3:cr@t is set', ' is set', 'password is ""'],
  ['{"pw":"s3:cr@t"}', '{"pw":null}', 'password is "null"'],
  ['10:00:01.5 pw=s3:cr@t', '10:00:09.25 pw=', 'password is ""'],
  ['s3:cr@t', '\n', 'password is ""'],
  [`pw: ${btoa('s3:cr@t')}`, 'pw: ', 'password is ""'],
  [`pw: ${btoa('s3:cr@t\n')}`, `pw: ${btoa('\n')}`, 'password is ""'],
  [`auth=${btoa('ci:s3:cr@t')}`, `auth=${btoa('ci:')}`, 'password is ""'],
  ['KEY="BEGIN\nabcd\nEND"', 'KEY=""', 'key is ""'],
  ['[41] pw=s3:cr@t', '[1042] pw=changeme', 'password is "changeme"'],
  ['{"time":1798591738000,"pw":"s3:cr@t"}', '{"time":1798591739123,"pw":""}', 'password is ""'],
  ['pw=s3:cr@t (took 12ms)', 'pw= (took 1.5s)', 'password is ""'],
  ['id=0a1b2c3d-aaaa pw=s3:cr@t', 'id=ffe0b2c3-1234 pw=', 'password is ""'],
  ['[41] pin=12:34', '[42] pin=00:00', 'pin is "00:00"'],
  ['Deploying shop', 'Deploying ', 'user is ""'],
  ['pw=s3:cr@t (took 12ms)', 'pw= (took 1m2.5s)', 'password is ""'],
  ['Authorization: Bearer s3:cr@t', 'Authorization: Bearer changeme', 'password is "changeme"'],
  ['user=shop pw=s3:cr@t', 'user=root pw=changeme', 'password is "changeme"'],
  ['user=shop pw=s3:cr@t', 'user=not known pw=', 'password is ""'],
  ['PW=s3:cr@t', 'PW=cannot be read\nPW=', 'password is ""'],
  ['key=BEGIN\nabcd\nEND pw=s3:cr@t', 'key=BEGIN\nabcd\nEND pw=none', 'password is "none"'],
  ['[41] user=shop 7 pin=12:34', '[42] user=shop 8 pin=56:78', 'pin is "56:78"'],
  ['PW=s3:cr@t', 'PW=xs3:cr@t', 'password is "xs3:cr@t"'],
  ['pg://it%27s%21@db', 'pg://@db', 'sign is ""'],
  ['name=shop-db1', 'name=', 'name is ""'],
])('%j must not become %j', async (usual, printed, text) => {
  expect(await compare(usual, printed)).toMatchObject([{ kind: 'output', text: expect.stringContaining(text) }])
})

test.each([
  ['PW=s3:cr@t', ''],
  ['PW=s3:cr@t', 'Vault is down\n'],
  ['PW=s3:cr@t', 'using the cache\nPW=s3:cr@t'],
  ['PW=s3:cr@t', 'PW=s3:cr@t (cached)'],
  ['PW=s3:cr@t\nPW=', 'PW='],
  ['pg://shop:s3:cr@t@db', 'pg://old:user:older@db'],
  [`auth=${btoa('ci:s3:cr@t')}`, `auth=${btoa('ci:older')}`],
  ['KEY=BEGIN\nabcd\nEND', 'KEY=BEGIN\nefgh\nEND'],
  ['s3:cr@t', ''],
  ['s3:cr@t', 'skipped\n'],
  ['s3:cr@t', 'nothing to do\n'],
  ['s3:cr@t', '\nnothing to do\n'],
  ['shop:s3:cr@t', 'warning: no response from Vault'],
  ['db: s3:cr@t', 'db: skipped after a 503'],
  ['INFO s3:cr@t\nINFO done', 'INFO no response'],
  ['+ pw=s3:cr@t', '+ pw=\n+ exit 0'],
  ['copied 5432', 'copied 0'],
  ['[41] pw=s3:cr@t', '[42] pw=s3:cr@t'],
  ['[41] pg://12:34:shop', '[42] pg://12:34:shop'],
  ['[41] PW=s3:cr@t\n[41] PW=', '[42] PW=\n[42] done'],
  ['[41] s3:cr@t', '[42] Vault is down'],
  ['sync enabled', 'sync skipped'],
  ['rotation of keys is enabled', 'rotation of keys is skipped'],
  ['sync: now enabled', 'sync: now paused'],
  ['sync: enabled', 'sync: skipped'],
  ['Deploying shop', 'Deploying nothing'],
  ['shop was deployed', 'nothing was deployed'],
  ['PW=s3:cr@t', 'PW=Error: 503'],
  ['s3:cr@t', 'changeme\n'],
  ['s3:cr@t', '<html>503 Service Unavailable\n'],
  ['Deploying shop', 'Deploying null'],
  ['as user shop', 'as user root'],
  ['the user is shop', 'the user is root'],
  ['The password is shop', 'The password is changeme'],
  ['Authorization: Bearer shop', 'Authorization: Bearer changeme'],
  ['psql -U shop', 'psql -U root'],
  ['NAME=shop', 'NAME=root'],
  ['using tiger', 'using changeme'],
  ['db: s3:cr@t', 'db: left as it is, because Vault is down'],
  ['db: s3:cr@t 12:34', 'db: left as it is'],
  ['db: s3:cr@t 5432', 'db: left as it is'],
  ['s3:cr@t 12:34', 'skipped'],
  ['PW=s3:cr@t', 'PW=s3:cr@t;cached'],
])('%j that becomes %j is no proof of harm', async (usual, printed) => {
  expect(await compare(usual, printed)).toEqual([])
})

test('--ignore-field excuses only the field or path that it names', async () => {
  const lines = ['user=shop pw=s3:cr@t', 'user= pw='] as const
  expect(await compare(...lines, ['user'])).toMatchObject([{ ignore: '--ignore-field password' }])
  expect(await compare(...lines, ['kv/*'])).toEqual([])
})

test('output with too many changed lines is undecided', async () => {
  expect(await compare('PW=s3:cr@t\n'.repeat(2_001), 'x\n'.repeat(2_001))).toMatchObject([{ kind: 'unknown' }])
})
