import { simulate, startCluster } from '@fourtwelve/test-cluster/fixture'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { given, readAsNewUser } from './simulated-client.ts'

test('a failed run writes its report, and startCluster refers a counterexample to simulate', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-report-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [report, options] = [join(folder, 'failure.html'), { lag: '1s', route: [], faults: [], given }]
  await expect(simulate({ ...options, report }, ({ url }) => readAsNewUser(url))).rejects.toThrow(`Report: ${report}`)
  expect(readFileSync(report, 'utf8')).toContain('the program failed: Vault returned 412')
  await expect(startCluster(options)).rejects.toThrow('only simulate takes route, faults')
})
