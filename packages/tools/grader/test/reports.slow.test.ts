/** Tests what `grade` prints and writes. The trials are tested in trials.slow.test.ts. */

import { shellQuote } from '@fourtwelve/text'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { client, CONFIG, grade, startGrade } from './run-grade.ts'

test('stops with 2 if the client sends no request', async () => {
  const { code, report, results } = await grade(['--standbys', '0'], [process.execPath, '-e', '0'])
  expect([code, report.result, results]).toEqual([2, 'inconclusive', { baseline: 'fail' }])
})

test('a trial that is not run has the exit code and the requests of the baseline', async () => {
  const { trials } = await grade(['--standbys', '0', '--only', 'new-token'], client())
  const { request_count, requests } = trials['baseline']
  expect(request_count).toBeGreaterThan(0)
  expect(trials['new-token']).toMatchObject({ result: 'not-exercised', exit_code: 0, request_count, requests })
})

test('shows the requests, the fix and the command of a failure in every form, and keeps text as text', async () => {
  const folder = createFolder('fourtwelve-grade-')
  const [junit, page] = [join(folder, 'grade.xml'), join(folder, 'grade.html')]
  const flags = ['--config', CONFIG, '--standbys', '1', '--only', 'new-token,crash', '--client', 'hvac', '--verbose']
  const words = [...client(), '</script><b>&']
  const { code, out } = await startGrade([...flags, '--junit', junit, '--report', page], words).ended
  expect(code).toBe(1)
  expect(out).toMatch(/\nFAIL  The client fails 1 of 2 trials\.\n$/)
  expect(out).toMatch(/\d\.\d{3} s +n1 +POST secret\/data\/app +412 required/)
  expect(out).toContain('\nimport base64, threading, urllib3\n')
  expect(out).toContain(
    `Repeat: npx fourtwelve grade --only new-token --config ${shellQuote(CONFIG)} --standbys 1 --client hvac --`,
  )
  expect(out.split('\n').filter((line) => line.length > 80 && !line.includes('Repeat: '))).toEqual([])
  expect(readFileSync(junit, 'utf8')).toContain('tests="3" failures="1" errors="0" skipped="1"')
  expect(readFileSync(page, 'utf8')).toContain('<h1 class="sentence">The client fails 1 of 2 trials')
  for (const file of [junit, page]) expect(readFileSync(file, 'utf8')).not.toContain('<b>&')
})

test('keeps secrets out of Markdown, JSON, JUnit and the page, and a path in raw UTF-8 readable', async () => {
  const folder = createFolder('fourtwelve-grade-')
  const [junit, page] = [join(folder, 'grade.xml'), join(folder, 'grade.html')]
  const script = `console.log(process.argv[1], 'cache:' + process.env.NODE_COMPILE_CACHE); process.exitCode = 1
    console.log(process.env.TLS_KEY)
    net.connect(new URL(process.env.VAULT_ADDR).port, '127.0.0.1').resume()
      .write('GET /v1/secret/caf' + String.fromCodePoint(0xe9) + ' HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n')`
  const setup = `node -e "fs.appendFileSync(process.env.FOURTWELVE_ENV, 'TLS_KEY=' + process.env.GENERATED)"`
  const flags = ['--standbys', '0', '--setup', setup]
  const env = { ...process.env, NODE_COMPILE_CACHE: undefined, GENERATED: 'hunter2-of-the-setup' }
  const words = [process.execPath, '-e', script, 'password=hunter2']
  const { out } = await startGrade([...flags, '--markdown', '--junit', junit, '--report', page], words, env).ended
  const json = (await startGrade([...flags, '--json'], words, env).ended).out
  for (const text of [out, json, readFileSync(junit, 'utf8'), readFileSync(page, 'utf8')]) {
    expect(text).not.toMatch(/hunter2|of-the-setup/)
    expect(text).toContain('password=REDACTED cache:undefined')
    expect(text).toContain('secret/café')
  }
})
