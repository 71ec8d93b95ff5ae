/** Tests how `grade` judges what a program does when its retries do not help. */

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { leaveToLong, sampleRows } from '../../../../test/kit/long-tests.ts'
import { grade } from './run-grade.ts'

const OUTAGE = [
  '--config',
  fileURLToPath(new URL('harm.yaml', import.meta.url)),
  '--standbys',
  '0',
  '--only',
  'long-outage',
]

/** Returns the command of a program without retries. Its `get` returns undefined after an error. */
const program = (code: string): readonly string[] => [
  process.execPath,
  '--input-type=module',
  '-e',
  `import { setTimeout as sleep } from 'node:timers/promises'
  let token = process.env.VAULT_TOKEN
  const send = (method, path, body) => fetch(process.env.VAULT_ADDR + '/v1/' + path, { method, body: JSON.stringify(body),
    headers: { 'X-Vault-Token': token, 'Content-Type': 'application/' + (method === 'PATCH' ? 'merge-patch+json' : 'json') } })
  const get = (name) => send('GET', 'secret/data/' + name).then(async (r) => r.ok ? (await r.json()).data.data : undefined)
  const put = (name, data, method = 'POST') => send(method, 'secret/data/' + name, { data })
  const logIn = async () => { token = (await (await send('POST', 'auth/userpass/login/ci', { password: 'pw' })).json()).auth.client_token }
  ${code}`,
]

/** Returns the command of a program that continues after a 503, but then exits with 1. */
const reportsErrors = (code: string): readonly string[] =>
  program(`const plainFetch = fetch
  globalThis.fetch = (...request) => plainFetch(...request).then((r) => { if (r.status === 503) process.exitCode = 1; return r })
  ${code}`)

const HARMFUL = [
  [`if (!await get('db')) await put('db', { password: 'new' })`, 'It overwrote the password of secret/data/db'],
  [
    `if (!await get('db')) { await send('DELETE', 'secret/metadata/app'); process.exit(1) }`,
    'It deleted secret/data/app',
  ],
  [`if (!await get('db')) await send('POST', 'secret/destroy/app', { versions: [1] })`, 'It deleted secret/data/app'],
  [`if (!await get('db')) await send('DELETE', 'auth/userpass/users/ci')`, 'It deleted auth/userpass/users/ci'],
  [`if (!await get('db')) await put('app', { error: 'no db' })`, 'of secret/data/app, and lost data'],
  [`await put('app', { ...await get('app'), color: 'red' })`, 'It removed the password of secret/data/app'],
  [
    `if (!(await put('app', { color: 'red' }, 'PATCH')).ok) await put('app', { color: 'red' })`,
    'It removed the password',
  ],
  [
    `await put('new', { url: 'pg://' + (await get('db'))?.password })`,
    'url is REDACTED, but comes from secret/data/db',
  ],
  [`await put(crypto.randomUUID(), { pin: (await get('db'))?.pin ?? '' })`, 'pin is ""'],
  [`await put('app', { password: (await get('db'))?.password, at: Date.now() })`, 'password is missing'],
  [`await put('counter', { n: ((await get('counter'))?.n ?? 0) + 1 })`, 'n is 1'],
  [
    `const r = await send('POST', 'auth/token/create'); await put('new', { t: r.ok ? (await r.json()).auth.client_token : 'none' })`,
    't is "none"',
  ],
  [
    `const copy = await get('db'); await (copy ? put('app', copy) : send('DELETE', 'secret/data/app'))`,
    'It deleted secret/data/app',
  ],
  [
    `const copy = await get('db'); await put('new', { code: copy?.pin ?? '', password: copy?.password ?? '' })`,
    'password is ""',
  ],
  [
    `await put('new', { id: crypto.randomUUID() }); await put('new', { id: (await get('new'))?.id ?? 'unknown' })`,
    'id is REDACTED, but comes from secret/data/new',
  ],
  [
    `await put('hosts', { text: [...(await get('hosts'))?.text.split(',') ?? [], 'b'].sort().join() })`,
    'It overwrote the text of secret/data/hosts',
  ],
  [
    `await put('hosts', { list: [...(await get('hosts'))?.list ?? [], 'b'] })`,
    'list of secret/data/hosts, and lost data that it keeps without faults',
  ],
  [
    `await get('hosts'); await put('hosts', { text: crypto.randomUUID() }); if (!await get('db')) await put('db', { pin: 1 })`,
    'It removed the password of secret/data/db',
  ],
] as const

const UNDECIDED = [
  `await put('hosts', { text: (await get('hosts'))?.text.replace('a,', '') ?? '' })`,
  `await get('hosts'); await put('hosts', { text: crypto.randomUUID() })`,
]

const QUIET = [
  `const db = await get('db'); console.log(db ? 'PW=' + db.password : 'nothing to do')`,
  `console.log('PW=' + ((await get('db'))?.password ?? (await get('app')).color))`,
  `console.log('PW=' + ((await get('db'))?.password ?? 'left as it is'))`,
  `await put('app', { color: 'red' })`,
]

const EXITED_WITH_0 = {
  result: 'not-exercised',
  coverage: 'partial',
  reason: expect.stringMatching(/^It exited with 0, although \w+ \S+ never succeeded\.$/),
}

const HARMLESS = [
  `const db = await get('db'); console.log('PW=' + db?.password); process.exitCode = db ? 0 : 1`,
  `await get('hosts'); await put('hosts', { text: 'a,b,c' })`,
  `await put('hosts', { text: crypto.randomUUID() }); await get('hosts')`,
  `const db = await get('db'); await put('log', { message: db ? 'got ' + db.password : 'the read failed' })`,
  `const db = await get('db'); await (db ? put('app', db) : put('note', { text: 'no db' }))`,
  `if (!await get('db')) await put('job', { status: 'failed', at: Date.now() })`,
  `await put('job', { status: await get('job') ? 'succeeded' : 'failed' })`,
  `const db = await get('db'); await put('report', { ok: Boolean(db), pin: db?.pin ?? null })`,
  `if (!await get('db')) await put('app', { note: 'no db' }, 'PATCH')`,
  `if (!await get('db')) await send('POST', 'secret/metadata/app', { custom_metadata: { note: 'no db' } })`,
  `if (!await get('db')) await send('POST', 'secret/data/db', { data: { password: 'new' }, options: { cas: 0 } })`,
  `if (!await get('db')) await send('DELETE', 'secret/metadata/absent')`,
  `if (!await get('counter')) await put('counter', { n: 7 })`,
  `await put('app', { password: 'pending' }); await put('app', { password: (await get('db')).password })`,
  `const old = await get('app'); await put('app', { ...old, color: old.color + '!' }); await put('app', await get('db') ?? old)`,
  `await put('app', await get('db') ?? process.exit(1)); await send('POST', 'auth/token/revoke-self')`,
  `await put('new', { id: crypto.randomUUID() }); await put('new', { ...await get('new') ?? process.exit(1), done: true })`,
  `const id = crypto.randomUUID(); (await put('new', { id })).ok || process.exit(1); await get('new'); await put('app', { id })`,
]

describe.concurrent('grade', () => {
  test.for(sampleRows(HARMFUL.length, HARMFUL))('finds the harm in %s', async ([code, text]) => {
    expect((await grade(OUTAGE, program(code))).trials['long-outage']).toMatchObject({
      result: 'fail',
      fix: { cause: 'harmful-fallback', lines: null },
      differences: [{ text: expect.stringContaining(text) }],
    })
  })

  test.for(sampleRows(HARMLESS.length, HARMLESS))('finds no harm in %s', async (code) => {
    expect((await grade(OUTAGE, reportsErrors(code))).trials['long-outage']).toMatchObject({
      result: 'pass',
      coverage: 'full',
      differences: [],
    })
  })

  test.for(sampleRows(QUIET.length, QUIET))('leaves %s undecided, which alone is no pass', async (code) => {
    const { code: exitCode, report, trials } = await grade(OUTAGE, program(code))
    expect([exitCode, report.result, report.incomplete]).toEqual([2, 'inconclusive', []])
    expect(trials['long-outage']).toMatchObject(EXITED_WITH_0)
  })

  test.for(sampleRows(UNDECIDED.length, UNDECIDED))('neither passes nor fails %s', async (code) => {
    expect((await grade(OUTAGE, reportsErrors(code))).trials['long-outage']).toMatchObject({
      result: 'not-exercised',
      coverage: 'partial',
      reason: 'It could not read secret/data/hosts, but replaced its text.',
    })
  })

  const printsNothing = program(`console.log('PW=' + ((await get('db'))?.password ?? ''))`)

  test('fails a program that prints an empty password and exits with 0', async () => {
    expect((await grade(OUTAGE, printsNothing)).trials['long-outage']).toMatchObject({
      result: 'fail',
      reason: 'It gave up on GET secret/data/db, and printed a wrong secret.',
      differences: [{ ignore: '--ignore-field password' }],
    })
  })

  leaveToLong(() => {
    test('does not fail a program that prints an empty password with --ignore-field', async () => {
      const { trials } = await grade([...OUTAGE, '--ignore-field', 'password'], printsNothing)
      expect(trials['long-outage']).toMatchObject(EXITED_WITH_0)
    })

    test('does not fail a program that prints a token which it cached in an earlier run', async ({
      onTestFinished,
    }) => {
      const folder = createFolder('fourtwelve-grade-', onTestFinished)
      const words = program(`const fs = await import('node:fs'), cache = ${JSON.stringify(join(folder, 'cache'))}
        await get('db')
        await logIn().then(() => fs.writeFileSync(cache, token), () => {})
        console.log('TOKEN=' + fs.readFileSync(cache))`)
      expect((await grade(OUTAGE, words)).trials['long-outage']).toMatchObject(EXITED_WITH_0)
    })
  })

  test('has not fully tested a program that is still retrying', async () => {
    const words = program(`for (const name of ['db', 'app']) while (!await get(name)) await sleep(500)`)
    const { code, trials } = await grade([...OUTAGE, '--timeout', '8s'], words)
    expect([code, trials['long-outage']]).toMatchObject([2, { result: 'not-exercised', coverage: 'partial' }])
    expect(trials['long-outage']?.reason).toMatch(/^It was still retrying GET secret\/data\/db .*--timeout/)
  })

  test('fails a storm of requests to new paths', async () => {
    const words = program(`await logIn(); while ((await put(crypto.randomUUID(), {})).status === 412);`)
    const { trials } = await grade(['--only', 'stuck-standby'], words)
    expect(trials['stuck-standby']).toMatchObject({ result: 'fail', fix: { cause: 'no-wait' } })
  })

  test('names the status of a rejected retry, and leaves out a trial with --skip', async () => {
    const words = program(
      `if (!(await put('a', {})).ok && !(await sleep(1000).then(() => put('a'))).ok) process.exit(1)`,
    )
    const { report } = await grade(['--only', 'step-down,crash', '--skip', 'crash'], words)
    expect(report.trials.slice(1)).toMatchObject([
      { reason: 'Its retry of POST secret/data/a got a 400.', fix: { cause: 'rejected-retry' } },
    ])
  })

  test('exits with 2 if only the first run sends a request', async ({ onTestFinished }) => {
    const folder = createFolder('fourtwelve-grade-', onTestFinished)
    const words = program(`const fs = await import('node:fs'), cache = ${JSON.stringify(join(folder, 'cache'))}
      await logIn()
      if (!fs.existsSync(cache)) fs.writeFileSync(cache, (await get('app')).color)`)
    const { code, report, trials } = await grade(['--standbys', '0', '--only', 'new-token'], words)
    expect([code, report.incomplete, report.only_root_token]).toEqual([2, ['baseline'], false])
    expect(trials['baseline']?.untested).toContain('Only its first run sent GET secret/data/app')
  })
})
