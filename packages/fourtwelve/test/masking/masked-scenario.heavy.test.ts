/** A page and a baseline use the masked scenario only if it gives the result of the real one. */

import { describe, expect, test } from 'vitest'
import { command } from '../memory-io.ts'

const FILE = `duration: 1s
given: { users: { ci: { password: none } } }
clients:
  - name: app
    arrival: { rate: 5/s }
    routing: active-only
    flow:
      - { post: auth/userpass/login/ci, token: none, body: { password: Hunter2Pass } }
      - { post: auth/token/create, body: { type: service, policies: [default] } }
`
const PASSWORD = '--set given.users.ci.password=Hunter2Pass'
const TYPE = '--set clients.app.flow.1.body.type='

const run = (words: string, files: Record<string, string> = {}) =>
  command(`run a.yaml ${words}`.split(' '), { files: { 'a.yaml': FILE, ...files } })

test.each([
  [PASSWORD, true],
  [`${PASSWORD} ${TYPE}batch`, false],
])('the page of %s can simulate: %s', async (flags, canSimulate) => {
  const page = (await run(`${flags} --report page.html`)).files.get('page.html') ?? ''
  expect([page.includes('"fields":{"password":"REDACTED-1"}'), page.includes('>This page cannot simulate, ')]).toEqual([
    canSimulate,
    !canSimulate,
  ])
  expect(page).not.toContain('Hunter2Pass')
})

describe('a saved result as a baseline', () => {
  const compare = async (saved: string, now: string, file: string = FILE) => {
    const { out } = await run(`${saved} --json`)
    expect(out).not.toContain('Hunter2Pass')
    const ended = await run(`${now} --baseline saved.json --json`, { 'saved.json': out, 'a.yaml': file })
    return { code: ended.code, ...JSON.parse(ended.out).baseline }
  }

  test.each([PASSWORD, `${PASSWORD} ${TYPE}batch`])('is the same scenario with %s again', async (flags) => {
    expect(await compare(flags, flags)).toMatchObject({ code: 0, edits: [], simulation: { seeds: 0 } })
  })

  test('needs no flag if the placeholders give the same result', async () => {
    const ended = await compare(PASSWORD, '--seed 1', FILE.replace('password: none', 'password: Hunter2Pass'))
    expect(ended).toMatchObject({ code: 0, changes: expect.any(Array) })
  })

  test.each([
    [PASSWORD, 'Add --set clients.app.flow.1.body.type=VALUE again'],
    [`${PASSWORD} ${TYPE}service`, 'saved with other values of --set'],
  ])('is not compared with %s if it needs another value', async (now, reason) => {
    expect(await compare(`${PASSWORD} ${TYPE}batch`, now)).toEqual({
      code: 2,
      why_not: expect.stringContaining(reason),
    })
  })
})

test('a pasted command with a placeholder gets a warning', async () => {
  expect((await run('--set given.users.ci.password=REDACTED-1')).err).toContain('has a placeholder from a report')
})
