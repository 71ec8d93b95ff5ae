/** `grade --strict` with real clients, and the code and configuration that only `grade` prints. */

import { LINES } from '@fourtwelve/comparison'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { CERTIFICATE_PROXY, GO_REDIRECTS } from '../../packages/tools/grader/dist/snippets.js'
import { grade } from '../../packages/tools/grader/test/run-grade.ts'
import { leaveToLong } from '../long-tests.ts'
import { shouldSkip } from '../skip.ts'
import { build, BUILD_MS_MAX, cleanEnvironment, GO, HVAC, PROXY, whyNot, type Client } from './clients.ts'
import { CONFIG } from './cluster-for-clients.ts'

const [lacksGo, lacksHvac, lacksProxy] = await Promise.all([whyNot(GO), whyNot(HVAC), whyNot(PROXY)])

/** This program keeps the index of its writes, and retries every transient error with growing waits. */
const CORRECT_HVAC = `${LINES.hvacReadYourWrites.text}
for adapter in client.session.adapters.values():
    adapter.max_retries = urllib3.Retry(
        total=8, backoff_factor=0.25, allowed_methods=None,
        status_forcelist=[412, 429, 500, 502, 503], raise_on_status=False)`

const builds = new Map<Client, Promise<void>>()

async function gradeStrictly(client: Client, variables: NodeJS.ProcessEnv, flags: readonly string[] = []) {
  builds.set(client, builds.get(client) ?? build(client))
  await builds.get(client)
  const env = { ...cleanEnvironment(), CLIENT_TASK: 'job', ...variables }
  return grade(['--strict', '--config', CONFIG, ...flags], client.run, env)
}

const PASSED = { 'lost-response': 'pass', redirect: 'pass' }

test('the Go program has the code that follows redirects', () => {
  const compact = (text: string): string => text.replaceAll(/\/\/.*|\s/g, '')
  expect(compact(readFileSync(new URL('go/main.go', import.meta.url), 'utf8'))).toContain(compact(GO_REDIRECTS.text))
})

describe.concurrent('grade --strict', { timeout: BUILD_MS_MAX }, () => {
  test.skipIf(shouldSkip(lacksGo))('the Go client needs the printed code to pass redirect', async () => {
    const flags = ['--only', 'redirect', '--client', 'go']
    const { trials } = await gradeStrictly(GO, {}, flags)
    expect(trials['redirect']).toMatchObject({ result: 'fail', fix: { lines: GO_REDIRECTS } })
    expect((await gradeStrictly(GO, { CLIENT_SETTING: 'strict' }, flags)).results['redirect']).toBe('pass')
  })

  test.skipIf(shouldSkip(lacksHvac))('a correct hvac program passes the two new trials', async () => {
    const flags = ['--only', 'lost-response,redirect']
    expect(await gradeStrictly(HVAC, { CLIENT_LINES: CORRECT_HVAC }, flags)).toMatchObject({ code: 0, results: PASSED })
  })

  leaveToLong(() => {
    test.skipIf(shouldSkip(lacksGo))('a correct Go program passes all trials', async () => {
      expect(await gradeStrictly(GO, { CLIENT_SETTING: 'strict' })).toMatchObject({ code: 0, results: PASSED })
    })

    test.skipIf(shouldSkip(lacksHvac))('a correct hvac program passes all trials', async () => {
      expect(await gradeStrictly(HVAC, { CLIENT_LINES: CORRECT_HVAC })).toMatchObject({ code: 0, results: PASSED })
    })

    test.skipIf(shouldSkip(lacksProxy))('the printed Proxy keeps a login by certificate working', async (context) => {
      const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-certificate-'))
      context.onTestFinished(() => rmSync(folder, { recursive: true }))
      const create = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=ci -keyout client-key.pem -out client.pem'
      execFileSync('openssl', create.split(' '), { cwd: folder, stdio: 'ignore' })
      const setup = 'vault auth enable cert && vault write auth/cert/certs/ci certificate=@"$FOLDER/client.pem"'
      const flags = ['--only', 'step-down', '--tls', '--no-token', '--real-server', 'vault', '--setup', setup]
      // The test's Proxy has a listener on a free port, in place of the printed one.
      const configuration = CERTIFICATE_PROXY.text.replace(/listener "tcp" {[^}]*}/, '')
      const env = { ...cleanEnvironment(), FOLDER: folder, SIDECAR_LINES: configuration }
      const inFolder = ['sh', '-c', 'cd "$FOLDER" && exec "$@"', 'sh']
      const login = 'curl -sf -o /dev/null -d {} "$VAULT_ADDR/v1/auth/cert/login"'
      const direct = `${login} --cacert "$VAULT_CACERT" --cert client.pem --key client-key.pem`
      const before = await grade(flags, [...inFolder, 'sh', '-c', direct], env)
      expect(before.trials['step-down']?.fix?.lines).toEqual(CERTIFICATE_PROXY)
      const after = await grade(flags, [...inFolder, ...PROXY.run, 'sh', '-c', login], env)
      expect(after.results).toEqual({ baseline: 'pass', 'step-down': 'pass' })
    })
  })
})
