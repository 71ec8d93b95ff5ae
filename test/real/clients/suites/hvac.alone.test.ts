/**
 * hvac's own tests, unmodified, against a server that they start, initialize and unseal themselves. A test may fail
 * only because of an engine that is not simulated, or for a reason in OWN_FAILURES. Skipped without Python.
 */

import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { promisify } from 'node:util'
import { fileURLToPath } from 'node:url'
import { beforeAll, describe, expect, test } from 'vitest'
import { leaveToLong } from '../../../kit/long-tests.ts'
import { WAIT_TIMEOUT_MS } from '../../../kit/timeouts.ts'
import { HVAC, versionOf, whyNot } from '../clients.ts'
import { shouldSkip } from '../../../kit/skip.ts'

const HERE = fileURLToPath(new URL('./', import.meta.url))
const WORK = fileURLToPath(new URL('../../../../tmp/clients/hvac-suite/', import.meta.url))

/** Tests that fail with the version of Vault that is simulated, too. */
const OWN_FAILURES: ReadonlyMap<string, string> = new Map([
  ['test_illegal_token', 'newer versions of requests word their error differently'],
  ['test_configure_5_missing_kubernetes_ca_cert', 'Vault needs no certificate since 1.17'],
])

/** Other tests need these engines, too. */
const NOT_SIMULATED = /not simulated: (?:pki|auth\/gcp|auth\/github) /

/** Files about engines that are not simulated at all. */
const IGNORED = [
  ...['aws', 'azure', 'cert', 'gcp', 'github', 'ldap', 'oidc', 'okta'].map((name) => `auth_methods/test_${name}.py`),
  ...['aws', 'azure', 'gcp', 'pki', 'ssh', 'transform'].map((name) => `secrets_engines/test_${name}.py`),
]

const version = versionOf(HVAC)
const isSkipped = shouldSkip(await whyNot(HVAC))

interface SuiteTest {
  readonly name: string
  /** Null if it passed. */
  readonly failure: string | null
}

const run = async (file: string, ...args: readonly string[]): Promise<void> => {
  const env = { ...process.env, PATH: `${WORK}bin:${process.env['PATH'] ?? ''}` }
  await promisify(execFile)(file, args, { cwd: WORK, env, timeout: WAIT_TIMEOUT_MS, maxBuffer: 64 * 1024 * 1024 })
}

// The suite's server listens on port 8200.
leaveToLong(() =>
  describe.skipIf(isSkipped)(`hvac ${version}`, () => {
    beforeAll(async () => {
      rmSync(WORK, { recursive: true, force: true })
      mkdirSync(`${WORK}bin`, { recursive: true })
      symlinkSync(`${HERE}vault.js`, `${WORK}bin/vault`)
      await run('python3', '-m', 'venv', 'python')
      await run('python/bin/pip', 'install', '--quiet', '--requirement', `${HERE}requirements.txt`)
      await run('python/bin/pip', 'download', '--quiet', '--no-deps', '--no-binary', ':all:', `hvac==${version}`)
      await run('tar', 'xzf', `hvac-${version}.tar.gz`, '--strip-components', '1')
      mkdirSync(`${WORK}tests/config_files/generated`, { recursive: true })
    })

    test('passes its own tests, but for engines that are not simulated', async () => {
      const tests = await runSuite()
      const unexpected = tests.filter(
        ({ name, failure }) => failure !== null && !NOT_SIMULATED.test(failure) && !OWN_FAILURES.has(name),
      )
      expect(unexpected).toEqual([])
      expect(tests.filter(({ failure }) => failure === null).length).toBeGreaterThan(297)
    })
  }),
)

/** pytest exits with an error if a test fails, so only its report counts. */
async function runSuite(): Promise<readonly SuiteTest[]> {
  const ignored = IGNORED.map((file) => `--ignore=tests/integration_tests/api/${file}`)
  const options = ['-o', 'addopts=', '-p', 'no:cacheprovider', '--tb=short', '--junitxml=report.xml']
  await run('python/bin/pytest', ...options, ...ignored, 'tests/integration_tests').catch(() => undefined)
  const report = readFileSync(`${WORK}report.xml`, 'utf8')
  return report
    .split('<testcase ')
    .slice(1)
    .filter((one) => !one.includes('<skipped'))
    .map((one) => ({
      name: /(?:^| )name="([^"]+)"/.exec(one)?.[1] ?? '',
      failure: /<(?:failure|error) (.*)/s.exec(one)?.[1] ?? null,
    }))
}
